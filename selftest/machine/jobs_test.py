# Part of Raftlab, under the MIT License (see LICENSE).
"""The number of jobs follows the free memory and the limits of a container, on made-up /proc and /sys."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from handout import machine
from handout.files import write_files

GIB = 1 << 30
HOST = {"proc/meminfo": f"MemTotal: {64 << 20} kB\nMemAvailable: {60 << 20} kB\n"}
VERSION_2 = HOST | {"proc/self/cgroup": "0::/user/session\n", "sys/fs/cgroup/user/session/memory.max": "max\n"}
VERSION_1 = HOST | {"proc/self/cgroup": "4:memory:/docker/1f\n2:cpu,cpuacct:/docker/1f\n"}


class JobsTest(unittest.TestCase):
    def jobs(self, files):
        with tempfile.TemporaryDirectory() as system, mock.patch("os.sched_getaffinity", return_value=range(16)):
            write_files(Path(system), files)
            return machine.jobs_that_fit(machine.COMPILER_BYTES, Path(system))

    def test_with_enough_memory_each_core_has_a_job(self):
        self.assertEqual([self.jobs(files) for files in (HOST, VERSION_1, VERSION_2, {})], [16] * 4)

    def test_many_cores_and_little_memory(self):
        self.assertEqual(self.jobs({"proc/meminfo": f"MemAvailable: {3500 << 10} kB\n"}), 3)
        self.assertEqual(self.jobs({"proc/meminfo": "MemAvailable: 9000 kB\n"}), 1)

    def test_the_limit_of_a_parent_group_counts_without_its_cached_files(self):
        group = {"memory.max": 6 * GIB, "memory.current": 5 * GIB,
                 "memory.stat": f"anon {GIB}\nactive_file {GIB}\ninactive_file {3 * GIB}"}
        files = {f"sys/fs/cgroup/user/{name}": f"{text}\n" for name, text in group.items()}
        self.assertEqual(self.jobs(VERSION_2 | files), 4)

    def test_a_limit_that_only_throttles_counts_too(self):
        self.assertEqual(self.jobs(VERSION_2 | {"sys/fs/cgroup/user/memory.high": f"{3 * GIB}\n"}), 2)

    def test_a_container_of_version_1(self):
        group = {"limit_in_bytes": 4 * GIB, "usage_in_bytes": 2 * GIB, "stat": f"total_inactive_file {GIB}"}
        files = {f"sys/fs/cgroup/memory/memory.{name}": f"{text}\n" for name, text in group.items()}
        self.assertEqual(self.jobs(VERSION_1 | files), 2)

    def test_a_share_of_the_processors(self):
        self.assertEqual(self.jobs(VERSION_2 | {"sys/fs/cgroup/cpu.max": "250000 100000\n"}), 3)
        self.assertEqual(self.jobs(VERSION_2 | {"sys/fs/cgroup/cpu.max": "max 100000\n"}), 16)
        for quota, jobs in (("50000", 1), ("-1", 16)):
            self.assertEqual(self.jobs(VERSION_1 | {"sys/fs/cgroup/cpu/cpu.cfs_quota_us": quota,
                                                    "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000"}), jobs)

    def test_only_the_users_own_number_is_kept(self):
        for wanted, chosen, jobs in (("7", "", 7), ("7", "3", 7), ("7", "7", 2), ("", "", 2), ("0", "", 2),
                                     ("all", "", 2)):
            with mock.patch.dict(os.environ, {machine.BUILD_JOBS: wanted, machine.CHOSEN_BUILD_JOBS: chosen}), \
                 mock.patch("handout.machine.jobs_that_fit", return_value=2):
                self.assertEqual(machine.compiler_jobs(), jobs, (wanted, chosen))


if __name__ == "__main__":
    unittest.main()
