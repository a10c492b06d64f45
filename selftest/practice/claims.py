# Part of Raftlab, under the MIT License (see LICENSE).
"""The claims that hold for each exercise and for each moment of an interview."""

import base64
import gzip
import json
import re
import subprocess
import unittest

from handout.labs import ROOT, Lab
from tools.practice.events import plain_fields
from tools.practice.moments import Moment
from tools.practice.programs import Json, Tester
from tools.practice.sheets import changes_in


class Claims(unittest.TestCase):
    def check_exercise(self, lab: Lab, exercise: Json) -> None:
        answer, events = exercise["answer"], exercise["events"]
        rows, texts = (gzip.decompress(base64.b64decode(part)).decode() for part in exercise["picture"].split(" "))
        before_the_click = "\n".join([rows, texts, json.dumps(events)])
        self.assertNotRegex(before_the_click, r'"(FAIL|marks|story|break|order|fibers|saved|verdict)"|\.cc\b|' + answer["test"])
        self.assertGreaterEqual(len(events) - answer["moment"], 4, "the end of the run shows the answer")
        self.assertLessEqual(exercise["begin"], answer["moment"])
        self.assertEqual(bool(answer["rule"]), answer["moment"] in answer["accepted"])
        self.assertIn(answer["rule"], ["", *(id_ for id_, _ in exercise["choices"])])
        everything = "\n".join([*json.loads(texts), json.dumps(answer, ensure_ascii=False)])
        skeleton = "\n".join((lab.skeleton() | lab.given_files()).values())
        judge = "\n".join(path.read_text() for path in ROOT.glob("tests/oracles/*.cc"))  # its sentences may share a phrase with a log line
        for source in lab.reference().values():
            lines = [line for line in map(str.strip, source.split("\n")) if len(line) >= 16]
            logged = [max(re.split(r"%\w", text), key=len) for text in re.findall(r'Topic::k\w+,\s*"([^"]*)"', source)]
            found = [text for text in lines + [it for it in logged if len(it) >= 10 and it not in judge]
                     if text in everything and text not in skeleton]
            self.assertEqual(found, [], "words of the solution")

    def check_moment(self, tester: Tester, moment: Moment) -> None:
        """Compares the moment with the log of its replay, which has another way through the judge than the recording."""
        log = subprocess.run([tester.program, "--replay", moment.test, "--seed", str(moment.seed), *tester.arguments],
                             capture_output=True, text=True, errors="replace", check=False).stdout
        message = moment.message
        self.assertRegex(log, rf"n{message.callee} +RECV +#{message.id} {message.method} <- n{message.caller}")
        for reply in re.findall(rf"RPLY +#{message.id} \S+ -> n\d+ +(.*)", log):  # unless it is lost
            self.assertEqual(plain_fields(reply), plain_fields(message.reply))
        self.assertRegex(message.reply, rf"\bterm: {moment.after.term}\b")
        # The answer key: the server's last message before the request has its old term, or an even older one.
        earlier = re.split(rf"RECV +#{message.id} ", log)[0]
        earlier = re.split(rf"n{message.callee} +BOOT +boot \d+ from 0 bytes", earlier)[-1]  # a test may begin anew
        said = re.findall(rf"n{message.callee} +(?:SEND|RPLY) +#\d+ Raft\.(?:RequestVote|AppendEntries) .*?\bterm: (\d+)", earlier)
        old, new = int(said[-1]) if said else 0, moment.after.term
        if "its term goes" in changes_in(moment):
            self.assertLess(old, new)
            self.assertRegex(message.args, rf"\{{term: {new}\b")
        self.assertLessEqual(old, moment.before.term)
        self.assertRegex(changes_in(moment), rf"its term (stays|goes from \d+ to) {new}\b")
        for term in re.findall(r"\bcurrent_term: (\d+)", moment.before.disk):
            self.assertLessEqual(int(term), moment.before.term)


def run_practice(*words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["python3", "-B", "-m", "tools.practice", *map(str, words)], cwd=ROOT, capture_output=True, text=True, check=False)
