"""Runs Java programs that are part of the tests, such as the demo."""

import os
import pathlib
import time

from . import console, jdk, locks, without_credentials

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
TARGET = ROOT / "target"
# The Maven projects that parent/pom.xml lists.
FUNCTION, CLI, E2E = MODULES = (ROOT, ROOT / "cli", ROOT / "e2e")
MAVEN = ("mvn", "-B", "-f", "parent")
# Leaves out e2e, which ships nothing.
SHIPPED_MODULES = ("--projects", ":vault-snapshot-cli", "--also-make")
LIBRARIES = E2E / "target" / "test-classpath"
SERVERS = ("openbao", "localstack")


def run(main_class, *arguments, tools=SERVERS, java_options=()):
    """Installs the tools, builds the project, and replaces this process with the program."""
    java = prepare(tools)
    # The JVM gets all signals, so it can clean up.
    os.execv(java[0], [*java, *java_options, main_class, *arguments])


def prepare(tools=SERVERS):
    """Installs the tools, builds the project, and returns the command that starts a main class."""
    environment = jdk.environment(with_servers=bool(tools))
    console.run_together(lambda: install(*tools), lambda: build_programs(environment))
    java = str(pathlib.Path(environment["JAVA_HOME"]) / "bin" / "java")
    os.chdir(ROOT)
    return [java, *options()]


def build_programs(environment, maven_options=()):
    """Builds only after a change, so that a program can start while tests use the packages."""
    built = TARGET / "programs-built"
    with build_lock():
        tests = [file for module in MODULES for part in ("java", "resources") for file in (module / "src/test" / part).rglob("*")]
        if not has_all_outputs() or is_outdated(built, E2E / "pom.xml", *tests):
            started = time.time()
            build(environment, "-Pintegration", *maven_options)
            built.touch()
            # A file can have changed during the build.
            os.utime(built, (started, started))


def has_all_outputs():
    outputs = [*class_folders(), LIBRARIES, TARGET / "function", TARGET / "function.zip", TARGET / "runtime-client"]
    return all(output.exists() for output in outputs) and any(TARGET.glob("*-cli.jar"))


def build_lock():
    """Two builds would overwrite each other's files. Check for changes under this lock, so that only the first one runs."""
    return locks.locked(TARGET / "build.lock", "Maven build in this clone")


def options():
    """Returns the options with which Java runs such a program."""
    classpath = os.pathsep.join([*map(str, class_folders()), LIBRARIES.read_text().strip()])
    return ["--enable-native-access=ALL-UNNAMED", "-Dlocalstack=process", "-cp", classpath]


def class_folders(modules=MODULES):
    return [module / "target" / name for module in modules for name in ("test-classes", "classes")]


def install(*tools, title="Installing local servers"):
    # Without a name, tools/install would install everything.
    if not tools:
        return
    console.run(title, [ROOT / "tools" / "install", *tools], TARGET / "install.log",
                without_credentials(os.environ), on_line=str.rstrip)


def build(environment, *maven_options):
    """Builds the packages, without running tests, linters or a check of the format."""
    log = TARGET / "build.log"
    command = [*MAVEN, "-DskipTests", "-Dspotless.check.skip=true", *maven_options, "package"]
    if console.run_unchecked("Building", command, log, without_credentials(environment), ROOT) != 0:
        raise console.ScriptError(f"Building failed. The errors in {log}:\n{console.maven_errors(log)}")


def is_outdated(built, *more_sources):
    """Returns whether a file is missing, or older than the function's and the CLI's sources."""
    sources = [ROOT / "parent/pom.xml", *more_sources]
    for module in (FUNCTION, CLI):
        sources += [module / "pom.xml", *(module / "src/main").rglob("*")]
    # A folder's time changes when a file in it is deleted.
    return not built.exists() or any(source.stat().st_mtime > built.stat().st_mtime for source in sources)
