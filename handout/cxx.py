# Part of Raftlab, under the MIT License (see LICENSE).
"""The outline of a C++ file: its tokens, and its declarations by name.

This is no compiler. It knows enough for code in the style of the labs, and expands no macro.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

_TOKEN = re.compile(r"""
    (?P<comment> //[^\n]* | /\*.*?\*/ )
  | (?P<directive> \#(?:\\\n|[^\n/]|/(?![/*]))* )
  | R"(?P<fence>[^(\s"]*)\(.*?\)(?P=fence)"
  | "(?:\\.|[^"\\\n])*" | '(?:\\.|[^'\\\n])*'
  | \d[\w.']* | \w+
  | <=> | :: | -> | \+\+ | -- | && | \|\| | [-+*/%&|^!=<>]= | \S
""", re.VERBOSE | re.DOTALL)
OPENERS, CLOSERS = ("(", "[", "{"), (")", "]", "}")
_MACRO = re.compile(r"[A-Z]+(_[A-Z]+)+")
_NOT_NAMES = ("__attribute__", "alignas", "decltype")


@dataclass(frozen=True)
class Token:
    text: str  # a whole preprocessor line is one token
    begin: int  # offsets in the file's text
    end: int


@dataclass
class Declaration:
    """A function, type, variable or field. BOOST_DESCRIBE_STRUCT(X, ...) counts as a declaration of X."""

    name: str  # with its class, and without its namespace: "Raft::Start"
    tokens: list[Token]
    is_function: bool = False
    body: Token | None = None  # the opening brace of a function or a type
    access: str = "public"  # of a member
    members: list["Declaration"] = field(default_factory=list)

    @property
    def begin(self) -> int:
        return self.tokens[0].begin

    @property
    def end(self) -> int:
        return self.tokens[-1].end


def tokens_of(text: str) -> list[Token]:
    """Returns the tokens, without comments."""
    return [Token(" ".join(match[0].split()) if match["directive"] else match[0], match.start(), match.end())
            for match in _TOKEN.finditer(text) if not match["comment"]]


def words_of(text: str) -> list[str]:
    """Returns a list that is equal for two texts if they differ only in comments and white space."""
    return [token.text for token in tokens_of(text)]


def comments_of(text: str) -> list[Token]:
    return [Token(match[0], match.start(), match.end()) for match in _TOKEN.finditer(text) if match["comment"]]


def declarations_of(text: str) -> list[Declaration]:
    """Returns the declarations of all namespaces in their order. Each class is followed by its members."""
    return list(_with_members(_read_scope(tokens_of(text), "", "public")))


def closer_of(tokens: list[Token], opener: int) -> int:
    """Returns the position of the bracket that closes the bracket at `opener`, or the last position."""
    depth = 0
    for at in range(opener, len(tokens)):
        depth += (tokens[at].text in OPENERS) - (tokens[at].text in CLOSERS)
        if depth == 0:
            return at
    return len(tokens) - 1


def _with_members(declarations: list[Declaration]) -> Iterator[Declaration]:
    for declaration in declarations:
        yield declaration
        yield from _with_members(declaration.members)


def _read_scope(tokens: list[Token], prefix: str, access: str) -> list[Declaration]:
    declarations = []
    at = 0
    while at < len(tokens):
        word = tokens[at].text
        if word in ("public", "protected", "private"):
            access, at = word, at + 2
        elif word == "namespace":  # the braces of a namespace are skipped, and so its contents join this scope
            at = next((i for i in range(at, len(tokens)) if tokens[i].text in ("{", ";")), at) + 1
        elif word in ("}", ";") or word.startswith("#"):
            at += 1
        else:
            declarations.append(_read_declaration(tokens[at:], prefix))
            declarations[-1].access = access
            at += len(declarations[-1].tokens)
    return declarations


def _read_declaration(tokens: list[Token], prefix: str) -> Declaration:
    """Reads the declaration at the start of the tokens."""
    words = [token.text for token in tokens] + [";", ";"]
    if _MACRO.fullmatch(words[0]) and words[1] == "(":
        end = closer_of(tokens, 1)
        end = closer_of(tokens, end + 1) if words[end + 1] == "{" else end
        return Declaration(prefix + words[2], tokens[:end + 1])
    name, at = _read_name(tokens, words)
    keyword = next((word for word in _outside_angles(words[:at]) if word in ("class", "struct", "enum")), None)
    found = Declaration(prefix + name, [], is_function=words[at] == "(")
    in_initialisers = False
    while words[at] != ";":
        in_initialisers |= words[at] == ":"
        end = closer_of(tokens, at) if words[at] in OPENERS else at
        if words[at] == "{" and found.is_function and not (in_initialisers and words[at - 1] not in CLOSERS):
            found.body, at = tokens[at], end
            break
        if words[at] == "{" and keyword and not found.is_function and not found.body:
            found.body = tokens[at]
            if keyword != "enum":
                access = "private" if keyword == "class" else "public"
                found.members = _read_scope(tokens[at + 1:end], found.name + "::", access)
        at = end + 1
    found.tokens = tokens[:at + 1]
    return found


def _read_name(tokens: list[Token], words: list[str]) -> tuple[str, int]:
    """Returns the declared name, and the position of the token that ends it."""
    name, angles, at = "", 0, 0
    while words[at] != ";" and (angles > 0 or words[at] not in ("(", "{", "=", ":")):
        word = words[at]
        if word == "operator":
            end = next((i for i in range(at + 2, len(tokens)) if words[i] == "("), at + 1)
            return (name if name.endswith("::") else "") + "".join(words[at:end]), end
        if (word in _NOT_NAMES or _MACRO.fullmatch(word)) and words[at + 1] == "(":
            at = closer_of(tokens, at + 1)
        elif word in OPENERS:
            at = closer_of(tokens, at)
        elif word in ("<", ">"):
            angles += 1 if word == "<" else -1
        elif angles == 0 and word != "final" and (word.isidentifier() or word in ("::", "~")):
            name = name + word if word == "::" or name.endswith(("::", "~")) else word
        at += 1
    return name, at


def _outside_angles(words: list[str]) -> Iterator[str]:
    angles = 0
    for word in words:
        angles += (word == "<") - (word == ">")
        if angles == 0:
            yield word
