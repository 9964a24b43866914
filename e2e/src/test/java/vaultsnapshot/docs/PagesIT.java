package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.shell.Shell;

/**
 * All commands of the user documents mean the same in bash and zsh, and each page sets the
 * variables that it uses. DeployIT, UninstallIT, AuditIT and the drill run them with real programs.
 */
@Tag("vault")
final class PagesIT {
  /** Programs only record their arguments. For zsh, a comment above a command is one, too. */
  private static final String RECORDERS =
"""
record() { [ "$1" = '#' ] || echo "$(printf '[%s]' "$@")" >> ~/calls; [ -t 0 ] || /bin/cat > /dev/null; echo output; }
command_not_found_handle() { record "$@"; }
command_not_found_handler() { record "$@"; }
for name in ./vault-snapshot ./demo ./bad-apply ./test tools/release cd source; do eval "$name() { record $name \\"\\$@\\"; }"; done
alias sleep='break; :'
: > ~/unseal-key.b64
: > ~/unseal-keys
mkdir -p ~/rescue/secret
PATH=/nonexistent
""";

  /** Returns the user pages that have commands. */
  static List<String> pages() throws IOException {
    List<String> pages = new ArrayList<>(List.of("README.md", "docs/dev/aws-checklist.md"));
    for (String page : Page.allIn("docs")) {
      if (!page.startsWith("docs/dev/") && !Page.read(page).commands().isEmpty()) {
        pages.add(page);
      }
    }
    return pages;
  }

  @ParameterizedTest
  @MethodSource("pages")
  void programsGetTheSameArgumentsInBothShells(String page, @TempDir Path folder) throws Exception {
    String commands = Page.read(page).commands();
    assertThat(calls(Shell.ZSH, commands, folder))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(calls(Shell.BASH, commands, folder));
  }

  @Test
  void readmeBuildsBeforeALocalInvocation() throws IOException {
    assertThat(Page.read("README.md").commandBlocks())
        .filteredOn(block -> block.contains("sam local invoke"))
        .singleElement()
        .asString()
        .startsWith("sam build\n");
  }

  private static List<String> calls(Shell shell, String commands, Path folder) throws Exception {
    Path calls = Files.writeString(folder.resolve("calls"), "");
    shell.type(RECORDERS + commands, folder, Map.of());
    return Files.readAllLines(calls);
  }
}
