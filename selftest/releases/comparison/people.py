# Part of Raftlab, under the MIT License (see LICENSE).
"""Made-up students, and tables as their graders save them."""

import csv
import io
from dataclasses import dataclass
from random import Random

from handout.files import text_of

_FIRST_NAMES = ["Ada", "Bob", "Zoë", "José", "Mei Ling", "Kim", "Anne-Marie", "Олег"]
_LAST_NAMES = ["Quill", "O'Reed", "van der Berg", "Müller", "Nguyễn", "Stone Jr."]


@dataclass(frozen=True)
class Student:
    first: str
    last: str
    id: str
    login: str
    section: str

    @property
    def name(self) -> str:
        return f"{self.first} {self.last}"

    @property
    def email(self) -> str:
        return f"{self.login}@example.edu"


def draw_students(random: Random, count: int) -> list[Student]:
    names = random.sample([(first, last) for first in _FIRST_NAMES for last in _LAST_NAMES], count)
    return [Student(first, last, str(4000 + number), f"s{number:02}", random.choice("AB"))
            for number, (first, last) in enumerate(names)]


def saved_table(random: Random, rows: list[list[str]]) -> str:
    """Draws the separator, the line ends and the encoding."""
    text = io.StringIO()
    csv.writer(text, delimiter=random.choice(",,;\t"), lineterminator=random.choice(["\n", "\r\n"])).writerows(rows)
    return text_of(text.getvalue().encode(random.choice(["utf-8", "utf-8", "utf-8-sig", "utf-16"])))
