package vaultsnapshot.programs.drill;

import java.util.List;
import java.util.Optional;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.vault.LocalNode;

/** Lets {@code ssh} run commands on the local servers as if each had a host of its own. */
final class FakeSsh implements AutoCloseable {
  private final List<LocalNode> nodes;
  private final MockWebServer server = LoopbackServer.start(Optional.empty(), this::answer);

  FakeSsh(List<LocalNode> nodes) {
    this.nodes = nodes;
  }

  /** Returns a program that takes the place of {@code ssh vault-a.example.com COMMAND}. */
  String ssh() {
    String servers = nodes.getFirst().dataFolder().getParent().getParent().toString();
    return """
    #!/bin/bash
    [ "$1" = -n ] && shift
    letter=${1#vault-} && number=$(tr abc 123 <<<${letter%%%%.*})
    sudo() { "$@"; }
    nft() { :; } # The nodes share this machine's firewall, which must not change.
    systemctl() { curl -sSf http://127.0.0.1:%d/$number/$1; }
    command=${2//\\/opt\\/vault\\/data/%s/node$number/data}
    eval "${command//-o vault -g vault/}"
    """
        .formatted(server.getPort(), servers.replace("/", "\\/"));
  }

  /** Starts, stops or restarts a node. The path for the first one is {@code /1/restart}. */
  private MockResponse answer(RecordedRequest request) {
    String[] path = request.getTarget().split("/", -1);
    LocalNode node = nodes.get(Integer.parseInt(path[1]) - 1);
    if (!path[2].equals("start")) {
      node.kill();
    }
    if (!path[2].equals("stop")) {
      node.start();
    }
    return LoopbackServer.text(200, "");
  }

  @Override
  public void close() {
    server.close();
  }
}
