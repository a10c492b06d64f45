# Part of Raftlab, under the MIT License (see LICENSE).
"""What clangd must be told about the compiler."""

from __future__ import annotations

from pathlib import Path


def header_options(compiler: str) -> list[str]:
    """conda-forge's g++ knows these folders by itself, but clangd does not ask it."""
    environment = Path(compiler).parent.parent
    if not (environment / "conda-meta").is_dir():
        return []
    standard = "lib/gcc/*/*/include/c++"
    folders = [*environment.glob(standard), *environment.glob(f"{standard}/*-linux-*"), environment / "include"]
    return [*(f"--sysroot={path}" for path in environment.glob("*-conda-linux-*/sysroot")),
            *(f"-isystem{path}" for path in folders)]
