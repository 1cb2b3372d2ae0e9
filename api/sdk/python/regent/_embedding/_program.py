"""Finds the regent program."""

import os
import shutil
from importlib import metadata

ADVICE = "install the package regent-server, put the program regent in PATH, or set REGENT_BIN to its path"


def find_program(given: str | os.PathLike[str] | None) -> str:
    """Return the first of: the argument, REGENT_BIN, the program of the package regent-server, and regent in PATH."""
    program = os.fspath(given or os.environ.get("REGENT_BIN") or _packaged() or "regent")
    # A restart must find the same file after the application has changed its directory.
    return os.path.abspath(found) if (found := shutil.which(program)) else program


def _packaged() -> str | None:
    """A virtual environment that is not activated, as under systemd or cron, does not have its programs in PATH."""
    try:
        package = metadata.distribution("regent-server")
    except metadata.PackageNotFoundError:
        return None
    recorded = [str(file) for file in package.files or () if file.name == "regent"]
    # pip install --target moves the program after it has recorded its path.
    paths = (str(package.locate_file(name)) for name in ("bin/regent", *recorded))
    return next(filter(os.path.isfile, paths), None)
