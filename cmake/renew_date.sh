#!/bin/sh
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   renew_date.sh FILE LINKER OPTION...
#
# Stands in for the link of a file that another step has made (solution.cmake).
exec touch -c "$1"
