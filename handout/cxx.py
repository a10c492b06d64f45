# Part of Raftlab, under the MIT License (see LICENSE).
"""The outline of a C++ file: its tokens, and its declarations by name.

This is no compiler. It knows enough for code in the style of the labs, and expands no macro.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache

_TOKEN = re.compile(r"""
    (?P<comment> //[^\n]* | /\*.*?\*/ )
  | (?P<directive> \#(?:\\\r?\n|[^\n/]|/(?![/*]))* )
  | R"(?P<fence>[^(\s"]*)\(.*?\)(?P=fence)"
  | "(?:\\.|[^"\\\n])*" | '(?:\\.|[^'\\\n])*'
  | \d[\w.']* | \w+
  | <=> | :: | -> | \+\+ | -- | && | \|\| | [-+*/%&|^!=<>]= | \S
""", re.VERBOSE | re.DOTALL)
OPENERS, CLOSERS = ("(", "[", "{"), (")", "]", "}")
_MACRO = re.compile(r"[A-Z]+(_[A-Z]+)+")
_TYPE_WORDS = ("int", "long", "short", "char", "double", "const")
_NOT_NAMES = ("__attribute__", "alignas", "decltype")
_DEEPEST = 16  # classes inside each other; a deeper one has no members, because Python limits recursion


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
    is_member: bool = False  # stands inside the braces of its class
    namespaces: tuple[str, ...] = ()  # around a declaration that is no member; "" is an unnamed one

    @property
    def begin(self) -> int:
        return self.tokens[0].begin

    @property
    def end(self) -> int:
        return self.tokens[-1].end

    @property
    def short_name(self) -> str:
        return self.name.split("::")[-1]

    @property
    def is_macro(self) -> bool:
        return bool(_MACRO.fullmatch(self.tokens[0].text))

    def head(self) -> list[str]:
        """Returns the words before the body, without annotations and the semicolon."""
        words, at = [], 0
        while at < len(self.tokens) and self.tokens[at] != self.body and self.tokens[at].text != ";":
            if self.tokens[at].text.startswith("ABSL_") and self.tokens[at + 1:] and self.tokens[at + 1].text == "(":
                at = closer_of(self.tokens, at + 1)
            else:
                words.append(self.tokens[at].text)
            at += 1
        return words

    def parameter_types(self) -> list[str]:
        """Returns the parameters of a function, without their names and defaults."""
        opener = next(at for at, token in enumerate(self.tokens) if token.text == "(")
        parameters: list[list[str]] = [[]]
        depth = 0
        for token in self.tokens[opener + 1:closer_of(self.tokens, opener)]:
            depth += (token.text in ("<", *OPENERS)) - (token.text in (">", *CLOSERS))
            if token.text == "," and depth == 0:
                parameters.append([])
            else:
                parameters[-1].append(token.text)
        return [_type_of(words) for words in parameters if words]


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
    return list(_with_members(_outline_of(text)))


def closer_of(tokens: list[Token], opener: int) -> int:
    """Returns the position of the bracket that closes the bracket at `opener`, or the last position."""
    depth = 0
    for at in range(opener, len(tokens)):
        depth += (tokens[at].text in OPENERS) - (tokens[at].text in CLOSERS)
        if depth == 0:
            return at
    return len(tokens) - 1


def is_balanced(text: str) -> bool:
    words = words_of(text)
    return all(words.count(opener) == words.count(closer) for opener, closer in zip(OPENERS, CLOSERS))


@lru_cache(maxsize=512)
def _outline_of(text: str) -> list[Declaration]:
    return _read_scope(tokens_of(text), "", "public")


def _type_of(parameter: list[str]) -> str:
    words = parameter[:parameter.index("=")] if "=" in parameter else parameter
    has_name = len(words) > 1 and words[-1].isidentifier() and words[-1] not in _TYPE_WORDS
    return " ".join(words[:-1] if has_name and words[-2] not in ("::", "const") else words)


def _with_members(declarations: list[Declaration]) -> Iterator[Declaration]:
    for declaration in declarations:
        yield declaration
        yield from _with_members(declaration.members)


def _read_scope(tokens: list[Token], prefix: str, access: str) -> list[Declaration]:
    declarations = []
    namespaces: list[str] = []
    at = 0
    while at < len(tokens):
        word = tokens[at].text
        if word in ("public", "protected", "private"):
            access, at = word, at + 2
        elif word == "namespace":  # the braces of a namespace are skipped, and so its contents join this scope
            end = next((i for i in range(at, len(tokens)) if tokens[i].text in ("{", ";")), at)
            if tokens[end].text == "{":
                namespaces.append("".join(token.text for token in tokens[at + 1:end]))
            at = end + 1
        elif word == "}":
            namespaces, at = namespaces[:-1], at + 1
        elif word == ";" or word.startswith("#"):
            at += 1
        else:
            declarations.append(_read_declaration(tokens[at:], prefix))
            declarations[-1].access, declarations[-1].is_member = access, bool(prefix)
            declarations[-1].namespaces = tuple(namespaces)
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
            if keyword != "enum" and prefix.count("::") < _DEEPEST:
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
