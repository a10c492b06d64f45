# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab play`: a page on which a person drives a cluster by hand (docs/play.md).

    command.py   reads the command line, and chooses what the page opens
    server.py    answers the page, and nobody else
    session.py   builds the student's code after each save, and saves scenarios
    replay.py    runs a scenario or a test in the engine of tests/play/
    document.py  puts the files of page/ on top of the viewer's page

The browser owns the scenario, and the server keeps no run: each click replays all steps from the seed.
"""
