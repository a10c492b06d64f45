# Part of Raftlab, under the MIT License (see LICENSE).
"""Fetches a course's file. No other part of a student's Raftlab uses the network."""

import http.client
import signal
import urllib.error
import urllib.parse
import urllib.request
from email.message import Message
from typing import IO, NoReturn

from handout.assignments import printable
from handout.course.published import LOGIN_HINT
from handout.usage_error import UsageError

_LOOPBACK = "127.0.0.1"
_MOST_SILENCE = 10  # seconds
_MOST_SECONDS = 120  # for the whole file


def download(address: str, most_bytes: int) -> bytes:
    """Returns at most one byte more than `most_bytes`. Raises a UsageError with the cause."""
    has_proxy = _check_address(address) != _LOOPBACK
    opener = urllib.request.build_opener(_Redirects, urllib.request.ProxyHandler(None if has_proxy else {}))
    request = urllib.request.Request(urllib.parse.quote(address, safe="%/:?#[]@!$&'()*+,;="),
                                     headers={"Cache-Control": "no-cache", "User-Agent": "Raftlab"})
    # The timeout of a socket begins anew with each byte.
    before = signal.signal(signal.SIGALRM, _give_up)
    signal.alarm(_MOST_SECONDS)
    try:
        with opener.open(request, timeout=_MOST_SILENCE) as answer:
            data: bytes = answer.read(most_bytes + 1)
            if len(data) <= most_bytes and answer.length:  # a read with a size does not report a missing end
                raise OSError("the connection closed before the download finished")
            return data
    except urllib.error.HTTPError as error:
        # A login that needs a cookie ends as a loop of redirects.
        hint = f" {LOGIN_HINT}" if error.code in (302, 303, 401, 403) else ""
        raise UsageError(f"cannot fetch {address}: the server returned status {error.code}.{hint}") from error
    except (OSError, ValueError, http.client.HTTPException) as error:
        cause = error.reason if isinstance(error, urllib.error.URLError) else error
        why = getattr(cause, "strerror", None) or str(cause)
        raise UsageError(f"cannot fetch {address}: {printable(why[:200]).rstrip('.')}.") from error
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, before)


def _check_address(address: str) -> str:
    """Returns the host. The file has tests that will run on this machine, so nobody may change it on its way."""
    shown = printable(address[:200])
    try:
        parts = urllib.parse.urlsplit(address)
    except ValueError as error:
        raise UsageError(f"{shown} is not a valid URL.") from error
    if parts.username is not None:
        raise UsageError("a course's address cannot contain a user name or a password; download the file instead.")
    is_safe = parts.scheme == "https" or (parts.scheme == "http" and parts.hostname == _LOOPBACK)
    if not is_safe or not parts.hostname or not address.isprintable():
        raise UsageError(f"{shown} is not an https address; course files require an encrypted connection.")
    return parts.hostname


def _give_up(number: int, frame: object) -> NoReturn:
    raise TimeoutError(f"it takes more than {_MOST_SECONDS} seconds")


class _Redirects(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, req: urllib.request.Request, fp: IO[bytes], code: int, msg: str, headers: Message,
                         newurl: str) -> urllib.request.Request | None:
        """urllib itself would follow a redirect to http and ftp."""
        _check_address(newurl)
        if req.type == "https" and urllib.parse.urlsplit(newurl).scheme != "https":
            raise OSError("it redirects to an address without encryption")
        return super().redirect_request(req, fp, code, msg, headers, newurl)  # type: ignore[arg-type]
