# Part of Raftlab, under the MIT License (see LICENSE).
"""Tries the programs and libraries that Raftlab takes from the system's packages or from conda-forge."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import sys
import tempfile
from pathlib import Path

from tools.launcher.clangd import header_options
from tools.launcher.doctor.finding import Finding, Outcome, attempt
from tools.launcher.workspace import Workspace

_PLUGIN = "tests/libraftlab_variables.so"
_OLDEST_CLANGD = 16  # that is known to parse the headers of conda-forge's compiler
_IN_CONTAINER = "In a container, start it with `--cap-add=SYS_PTRACE --security-opt seccomp=unconfined`."


def try_python(workspace: Workspace) -> Finding:
    version = sys.version.split()[0]
    if sys.version_info >= (3, 11):
        return Finding("Python", version)
    return Finding("Python", f"{version}, and Raftlab needs 3.11", "Only --help, read, completion and doctor work.",
                   _how_to_install(workspace, "python3.11"), stops_tests=True)


def try_build(workspace: Workspace, compiler: str) -> list[Finding]:
    """Returns the findings about the compiler and about libdw, which the same run of CMake looks for."""
    outcome = _build_and_run(workspace, compiler)
    need = "compiler and libraries"
    if outcome.is_ok:
        build = Finding(need, "".join(re.findall(r"^-- versions: (.*)", outcome.output, re.MULTILINE)))
    else:
        cure = _how_to_install(workspace, "--reinstall raftlab g++ cmake ninja-build")
        build = Finding(need, _cause_in(outcome), "Nothing can be built.", cure, stops_tests=True)
    return [build, _try_libdw(workspace, outcome)]


def try_gdb(workspace: Workspace) -> Finding:
    consequence = "`./lab replay --gdb` does not work."
    if not shutil.which("gdb"):
        return Finding("gdb", "not installed", consequence, _how_to_install(workspace, "gdb"))
    outcome = attempt(["gdb", "-nx", "-batch", "-ex", "show version", "-ex", "run", "--args", "/bin/true"])
    if "exited normally" in outcome.output:
        return Finding("gdb", outcome.first_line)
    complaint = "".join(re.findall(r".*(?:ptrace|trace the|[Ee]rror).*", outcome.output)[:1])
    return Finding("gdb", f"it cannot run a program: {complaint or outcome.output.strip().splitlines()[-1]}",
                   consequence, f"{_IN_CONTAINER} An emulator, such as Rosetta, cannot debug at all.")


def try_clangd(workspace: Workspace, compiler: str) -> list[Finding]:
    """Checks that clangd can parse the headers of conda-forge's compiler, which may be newer."""
    is_portable = "RAFTLAB_TOOLCHAIN" in os.environ
    ours = shutil.which(f"{workspace.framework.parents[1]}/bin/clangd") if is_portable else None
    clangd = ours or shutil.which("clangd")
    headers = header_options(compiler)
    if clangd is None or not headers:
        return []
    with tempfile.TemporaryDirectory() as project:
        options = ["-std=c++20", *headers, f"-I{workspace.framework}"]
        Path(project, "compile_flags.txt").write_text("\n".join(options), "utf-8")
        trial = shutil.copyfile(workspace.framework / "cmake/precompiled.h", f"{project}/trial.cc")
        outcome = attempt([clangd, f"--check={trial}", "--check-lines=1", "--enable-config=false"])
    # clangd 11 rejects --check before it prints its version.
    version = re.search(r"clangd (version (\d+)[\d.]*)", attempt([clangd, "--version"]).output)
    if outcome.is_ok:
        return [Finding("clangd", f"{clangd}, {version[1]}" if version else clangd)]
    if version and int(version[2]) < _OLDEST_CLANGD:
        seen = f", {version[1]}, is too old for the compiler's headers"
    else:
        error = re.search(r"^E\[[^]]*\] (.*)", outcome.output, re.MULTILINE)
        seen = f" fails: {error[1] if error else outcome.first_line}"
    cure = "Type `./lab install --clangd`." if is_portable else "Install a newer clangd, or let your editor download one."
    return [Finding("clangd", clangd + seen, "An editor that uses it shows false errors.", cure)]


def _build_and_run(workspace: Workspace, compiler: str) -> Outcome:
    try:
        scratch = tempfile.TemporaryDirectory()
        shutil.copyfile(Path(__file__).with_name("trial.cmake"), Path(scratch.name, "CMakeLists.txt"))
    except OSError as error:
        return Outcome(False, f"there is no temporary folder: {error}")
    with scratch as project:
        words = [compiler] if os.path.exists(compiler) else shlex.split(compiler)
        # An environment of conda has the libraries beside the compiler.
        prefix = Path(words[0]).parent.parent
        has_libraries = (prefix / "conda-meta").is_dir() or (prefix / "unpacked.txt").exists()
        if not has_libraries:  # the file `lab` may have unpacked Boost
            prefix = (workspace.installer or workspace.framework) / "build/boost/usr"
        settings = {"CMAKE_CXX_COMPILER": ";".join(words), "FRAMEWORK": workspace.framework,
                    "CMAKE_PREFIX_PATH": prefix,
                    "BUILDS_FRAMEWORK": workspace.installer is not None}
        build = f"{project}/build"
        configure = ["cmake", "-G", "Ninja", "-S", project, "-B", build]
        output = ""
        for command in ([*configure, *(f"-D{name}={value}" for name, value in settings.items())],
                        ["ninja", "-C", build], [f"{build}/trial"]):
            outcome = attempt(command)
            output += outcome.output
            if not outcome.is_ok:
                break
        return Outcome(outcome.is_ok, output)


def _cause_in(outcome: Outcome) -> str:
    """CMake's error is an indented paragraph, and a compiler's error is a line."""
    for pattern in (r".*(?:error: |memory exhausted|out of memory).*", r"(?s)CMake Error[^\n]*:\n(.*?)\n\n\n",
                    r"CMake Error.*"):
        if found := re.findall(pattern, outcome.output):
            return " ".join(found[0].split())[:300]
    return outcome.output.strip().splitlines()[-1]


def _try_libdw(workspace: Workspace, build: Outcome) -> Finding:
    consequence = "`./lab replay --state` and `--var` do not work, and pictures show no variables."
    if workspace.installer is not None:
        if found := re.search(r"^-- libdw: (.*)", build.output, re.MULTILINE):
            return Finding("libdw", found[1])
        return Finding("libdw", "not found", consequence, _how_to_install(workspace, "libdw-dev"))
    if workspace.ready is None or not (workspace.ready / _PLUGIN).exists():
        return Finding("libdw", "this package was built without it", consequence, "Ask for a package that has it.")
    libraries = attempt(["ldd", workspace.ready / _PLUGIN]).output
    if found := re.search(r"libdw\S* => (/.*) \(0x", libraries):
        return Finding("libdw", found[1])
    return Finding("libdw", "not found", consequence, _how_to_install(workspace, "libdw1"))


def _how_to_install(workspace: Workspace, packages: str) -> str:
    if tools := os.environ.get("RAFTLAB_TOOLCHAIN"):  # the portable archive
        return f"Delete the folder {Path(tools).parent}, and type `./lab install` to download it again."
    if workspace.installer is None:
        return f"Type `sudo apt-get install {packages}`."
    launcher = "./lab" if workspace.installer == workspace.root else shlex.quote(f"{workspace.installer}/lab")
    if os.environ.get("LAB_NO_INSTALL"):
        return f"Unset LAB_NO_INSTALL, and type `{launcher} install`."
    return f"Type `{launcher} install`."
