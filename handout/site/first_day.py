# Part of Raftlab, under the MIT License (see LICENSE).
"""The part of a course's home page that takes a student from an empty machine to the first test.

The commands name downloaded files, because only the browser knows the site's address. theme/assets/site.js puts it in.
"""

from handout.course.published import PUBLISHED
from handout.site.installers import ARCHIVE_FOLDER, CHECKSUMS, PROCESSORS, Installer, archive_name, lacking_processors

_MACS = {"x86_64": "an Intel processor", "aarch64": "Apple silicon"}


def download_link(name: str) -> str:
    return f"[{name}](downloads/{name})"


def commands_with_archive(stage: str, archives: list[str]) -> list[str]:
    """`archives` are the names of the site's files, or addresses in one folder of another site."""
    folder, _, name = archives[0].rpartition("/")
    name = name if len(archives) == 1 else archive_name("$(uname -m)")
    if folder:
        download, unpack = "", f'curl -fLo ~/raftlab.tar.gz "{folder}/{name}" && tar -C ~ -xzf ~/raftlab.tar.gz &&'
    else:
        download, unpack = "[the archive](#downloads) and ", f"tar -C ~ -xzf {name} &&"
    return [
        "Run these commands on Linux. On Windows, [set up WSL](docs/install.md#windows) first; "
        "on a Mac, [start a container](#on-a-mac).",
        *(f"This course has no archive for {PROCESSORS[it]} processors." for it in lacking_processors(archives)),
        f'<span class="without-address">Download {download}{download_link(PUBLISHED)} '
        "into the current folder beforehand.</span>", "",
        "```sh",
        unpack,
        f"~/{ARCHIVE_FOLDER}/bin/raftlab start {stage} ~/my-labs --course {PUBLISHED} &&",
        "cd ~/my-labs &&",
        "./lab test",
        "```", "",
        "The second command downloads a compiler, once, and needs no root. [Installing](docs/install.md) gives the "
        "sizes, and says what to do if your home folder is small, "
        "`curl` is missing, or this site needs a login.", ""]


def section_for_mac(archives: list[str]) -> list[str]:
    lacking = lacking_processors(archives)
    platform = "" if not lacking else f" --platform linux/{'amd64' if 'aarch64' in lacking else 'arm64'}"
    emulation = [f"This course has no archive for a Mac with {_MACS[it]}, so that Mac runs the container in an "
                 "emulator, which is slower and cannot run the debugger or `--isolated`.\n" for it in lacking]
    return [
        "## On a Mac", "",
        "Install Docker, start Linux with this command, and run [the first commands](#begin) in it:", "",
        "```sh",
        f"docker run -it --name raftlab{platform} --security-opt seccomp=unconfined \\",
        "  -v ~/my-labs:/root/my-labs -v ~/Downloads:/downloads:ro -w /downloads \\",
        "  buildpack-deps:bookworm-curl",
        "```", "",
        "Edit your code in `~/my-labs` on the Mac. `docker start -ai raftlab` returns to the container. For "
        '`./lab play`, use "Attach to Running Container" in VS Code, which forwards the page to your browser.', "",
        *emulation]


def section_of_downloads(installers: list[Installer]) -> list[str]:
    rows = [f"| {download_link(it.name)} | {_system_of(it)} | {it.version} | {it.path.stat().st_size / 10**6:.0f} MB |"
            for it in installers]
    return ["## Downloads", "", "| file | for | version | size |", "|---|---|---|---|", *rows, "",
            f"To verify a download, save {download_link(CHECKSUMS)} next to it and run "
            f"`sha256sum --ignore-missing -c {CHECKSUMS}`.", "", "```text", checksums_of(installers) + "```", ""]


def checksums_of(installers: list[Installer]) -> str:
    return "".join(f"{it.sha256}  {it.name}\n" for it in installers)


def _system_of(installer: Installer) -> str:
    if installer.processor:
        return f"any Linux on {PROCESSORS.get(installer.processor, installer.processor)}"
    return "[one Debian or Ubuntu release](docs/install.md#debian-packages)"
