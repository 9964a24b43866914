package vaultsnapshot.support.servers.proxies;

import java.util.List;
import java.util.Map;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;

/** Starts a real nginx. Closing the {@link WorkFolder} stops it. */
final class Nginx {
  /** With master_process off, nginx is a single process, and doesn't switch users. */
  private static final String CONFIGURATION =
      """
      daemon off;
      master_process off;
      user root;
      pid nginx.pid;
      events {}
      http {
        client_body_temp_path temp;
        proxy_temp_path temp;
        fastcgi_temp_path temp;
        scgi_temp_path temp;
        uwsgi_temp_path temp;
        %s
      }
      """;

  private Nginx() {}

  /** Starts nginx with these directives in its {@code http} block, and waits for the port. */
  static void start(WorkFolder folder, int port, String directives) {
    folder.write("nginx.conf", CONFIGURATION.formatted(directives));
    String program = InstalledTools.nginx().toString();
    List<String> command =
        List.of(program, "-p", folder.path().toString(), "-e", "stderr", "-c", "nginx.conf");
    LocalProcess.start("nginx", folder, command, Map.of())
        .awaitReady(() -> LoopbackPorts.isListening(port));
  }
}
