# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's folder from a clone. The clone keeps the students' package in build/student/, and builds it on demand."""
