# Part of Raftlab, under the MIT License (see LICENSE).
"""Colours the blocks of code. A few patterns suffice for short examples, and need no further package."""

import html
import re

_STRING = r'"(?:\\.|[^"\\\n])*"'
_NUMBER = r"\b\d[\w.']*"
_CALL = r"\b[A-Za-z_]\w*(?=\()"
_HASH_COMMENT = r"(?<!\S)#.*"
_CPP_KEYWORDS = """auto bool break case catch char class const constexpr continue default delete do double else enum
    explicit false final float for if inline int long mutable namespace new nullptr operator override private protected
    public return size_t sizeof static static_cast struct switch template this throw true try typename u?int\\d+_t
    unsigned using virtual void while""".split()

# By language: the classes of book.css with their patterns. At one position, the first pattern wins.
_TOKENS = {
    "cpp": {"comment": r"//.*|/\*(?s:.*?)\*/",
            "string": rf"{_STRING}|'(?:\\.|[^'\\\n])'",
            "keyword": rf"^#\w+|\b(?:{'|'.join(_CPP_KEYWORDS)})\b",
            "number": _NUMBER,
            "call": _CALL,
            "name": r"\b[A-Z]\w*"},
    "sh": {"comment": _HASH_COMMENT,
           "string": rf"{_STRING}|'[^'\n]*'",
           "call": r"(?:^|(?<=&& )|(?<=\| ))[\w./~-]+(?!\S)",
           "name": r"(?<!\S)--?[A-Za-z][\w-]*"},
    "toml": {"comment": _HASH_COMMENT,
             "string": rf"{_STRING}|'[^'\n]*'",
             "keyword": r"^\[.*\]|\b(?:true|false)\b",
             "name": r"^[\w.-]+(?= *=)",
             "number": _NUMBER},
    "cmake": {"comment": _HASH_COMMENT, "string": _STRING, "call": _CALL, "keyword": r"\b[A-Z_]{2,}\b"},
}
_OTHER_NAMES = {"c++": "cpp", "cc": "cpp", "c": "cpp", "bash": "sh", "shell": "sh"}


def coloured(code: str, language: str) -> str:
    """Returns HTML. Code in an unknown language stays plain."""
    tokens = _TOKENS.get(_OTHER_NAMES.get(language, language))
    if tokens is None:
        return html.escape(code)
    parts, end = [], 0
    for token in re.finditer("|".join(f"(?P<{kind}>{it})" for kind, it in tokens.items()), code, re.MULTILINE):
        parts.append(html.escape(code[end:token.start()]))
        parts.append(f'<span class="{token.lastgroup}">{html.escape(token[0])}</span>')
        end = token.end()
    return "".join(parts) + html.escape(code[end:])
