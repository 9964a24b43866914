package vaultsnapshot.support.servers.backends;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.BasicAttributes;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.WorkFolder;

/** An OpenLDAP server on which every user may change every password. */
public final class LdapServer implements AutoCloseable {
  /** The password of a new user. */
  public static final String PASSWORD = "initial";

  private static final String BASE = "o=test";
  private static final String CONFIG =
      """
      include "%s/etc/ldap/schema/core.schema"
      database ldif
      directory "%s"
      suffix o=test
      rootdn cn=admin,o=test
      rootpw initial
      access to * by users write by anonymous auth
      """;

  private final Path installation = InstalledTools.slapd();
  private final WorkFolder folder = WorkFolder.temporary("slapd");
  private final String url = "ldap://127.0.0.1:" + LoopbackPorts.free(1).getFirst();

  private LdapServer() {}

  public static LdapServer start() {
    LdapServer server = new LdapServer();
    try {
      server.run();
      return server;
    } catch (RuntimeException failure) {
      server.close();
      throw failure;
    }
  }

  private void run() {
    Path config = folder.write("slapd.conf", CONFIG.formatted(installation, folder.folder("data")));
    // slapd allocates memory for each file that it may open, which can be a billion in a container.
    List<String> command =
        List.of(
            "prlimit",
            "--nofile=1024",
            installation + "/usr/sbin/slapd",
            "-d",
            "none",
            "-f",
            config.toString(),
            "-h",
            url);
    LocalProcess.start(
            "slapd", folder, command, Map.of("LD_LIBRARY_PATH", installation + "/libraries"))
        .awaitReady(() -> accepts("admin", PASSWORD));
    add(BASE, Map.of("objectClass", "organization"));
  }

  public void addUsers(String... names) {
    for (String name : names) {
      add(dn(name), Map.of("objectClass", "person", "sn", name, "userPassword", PASSWORD));
    }
  }

  /** Adds a user, and returns the config with which an engine or auth method binds as that user. */
  public JsonObject configFor(String user) {
    addUsers(user);
    return Json.of(
        "url", url, "binddn", dn(user), "bindpass", PASSWORD, "userdn", BASE, "userattr", "cn");
  }

  public boolean accepts(String user, String password) {
    try {
      bind(user, password).close();
      return true;
    } catch (NamingException refused) {
      return false;
    }
  }

  @SuppressWarnings("BanJNDI") // It talks only to the server that this class started.
  private void add(String dn, Map<String, String> values) {
    BasicAttributes attributes = new BasicAttributes();
    values.forEach(attributes::put);
    try {
      DirContext admin = bind("admin", PASSWORD);
      admin.createSubcontext(dn, attributes).close();
      admin.close();
    } catch (NamingException failure) {
      throw new TestServerException("Can't add " + dn, failure);
    }
  }

  @SuppressWarnings("JdkObsolete") // JNDI takes only a Hashtable.
  private DirContext bind(String user, String password) throws NamingException {
    return new InitialDirContext(
        new Hashtable<>(
            Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.ldap.LdapCtxFactory",
                Context.PROVIDER_URL,
                url,
                Context.SECURITY_PRINCIPAL,
                dn(user),
                Context.SECURITY_CREDENTIALS,
                password)));
  }

  private static String dn(String user) {
    return "cn=" + user + "," + BASE;
  }

  @Override
  public void close() {
    folder.close();
  }
}
