# Part of Raftlab, under the MIT License (see LICENSE).
"""The part of `python3 -m grading.known_bugs check` that covers the self-tests, the benchmarks and the pages."""

import dataclasses
import json

from code_quotes import findings_of_code_quotes
from handout.labs import ROOT
from sentences import findings_of_sentences
from stored_edits import findings_of_stored_edits

if __name__ == "__main__":
    for finding in (*findings_of_stored_edits(), *findings_of_code_quotes(ROOT), *findings_of_sentences(ROOT)):
        print(json.dumps(dataclasses.asdict(finding)))
