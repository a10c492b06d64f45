<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab" tests="50" failures="7" errors="1" skipped="9" time="10.000">
 <testsuite name="build-error" time="0.000" tests="5" failures="1" errors="0" skipped="4">
  <testcase classname="build-error" name="build">
   <failure type="build" message="build failed">raft/raft.cc:7:1: error: expected ';'
</failure>
  </testcase>
  <testcase classname="build-error.Raft2A" name="X">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="60" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <testcase classname="build-error.Raft2A" name="Y">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="40" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <testcase classname="build-error.Raft2B" name="Z">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="70" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <testcase classname="build-error.Raft2B" name="W">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="30" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <system-out>2A: 0 of 100 points
  Raft2A.X (not run): -60
  Raft2A.Y (not run): -40
2B: 0 of 100 points
  Raft2B.Z (not run): -70
  Raft2B.W (not run): -30
</system-out>
 </testsuite>
 <testsuite name="empty" time="0.000" tests="5" failures="1" errors="0" skipped="4">
  <testcase classname="empty" name="build">
   <failure type="build" message="nothing to grade">The submission has no usable files, so nothing was built.
</failure>
  </testcase>
  <testcase classname="empty.Raft2A" name="X">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="60" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <testcase classname="empty.Raft2A" name="Y">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="40" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <testcase classname="empty.Raft2B" name="Z">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="70" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <testcase classname="empty.Raft2B" name="W">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="30" />
    <property name="passed" value="0" />
    <property name="runs" value="0" />
   </properties>
   <skipped message="not run" />
  </testcase>
  <system-out>2A: 0 of 100 points
  Raft2A.X (not run): -60
  Raft2A.Y (not run): -40
2B: 0 of 100 points
  Raft2B.Z (not run): -70
  Raft2B.W (not run): -30
</system-out>
 </testsuite>
 <testsuite name="framework-fault" time="1.250" tests="5" failures="0" errors="1" skipped="0">
  <testcase classname="framework-fault" name="build" />
  <testcase classname="framework-fault.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="framework-fault.Raft2A" name="Y">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="40" />
    <property name="passed" value="0" />
    <property name="runs" value="4" />
    <property name="seed" value="1" />
    <property name="replay" value="./lab replay Raft2A.Y --seed 1" />
   </properties>
   <error type="framework-fault" message="framework-fault broken">seed 1: framework-fault broken
wanted 1, got 2

framework-fault 4 (seeds 1-4): not your code's fault. Please report it.
replay it: ./lab replay Raft2A.Y --seed 1
</error>
  </testcase>
  <testcase classname="framework-fault.Raft2B" name="Z">
   <properties>
    <property name="points" value="70" />
    <property name="weight" value="70" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="framework-fault.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <system-out>2A: 60 of 100 points
  Raft2A.Y (open): -40
2B: 100 of 100 points
</system-out>
 </testsuite>
 <testsuite name="has-findings" time="1.250" tests="5" failures="0" errors="0" skipped="0">
  <testcase classname="has-findings" name="build" />
  <testcase classname="has-findings.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="has-findings.Raft2A" name="Y">
   <properties>
    <property name="points" value="40" />
    <property name="weight" value="40" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="has-findings.Raft2B" name="Z">
   <properties>
    <property name="points" value="70" />
    <property name="weight" value="70" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="has-findings.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <system-out>2A: 100 of 100 points
2B: 100 of 100 points
</system-out>
 </testsuite>
 <testsuite name="hostile" time="1.250" tests="5" failures="1" errors="0" skipped="0">
  <testcase classname="hostile" name="build" />
  <testcase classname="hostile.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="hostile.Raft2A" name="Y">
   <properties>
    <property name="points" value="40" />
    <property name="weight" value="40" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="hostile.Raft2B" name="Z">
   <properties>
    <property name="points" value="17.5" />
    <property name="weight" value="70" />
    <property name="passed" value="3" />
    <property name="runs" value="4" />
    <property name="seed" value="2" />
    <property name="replay" value="./lab replay Raft2B.Z --seed 2" />
   </properties>
   <failure type="crash" message="&lt;/script>&lt;script>document.title='owned'&lt;/script>&lt;img src=x onerror=&quot;document.title='owned'&quot;>�[31mred� �desrever� �� ]]> &amp;amp; &quot;quoted&quot;, 'single'   \u003c">@SUM(1)
&lt;/script&gt;&lt;script&gt;document.title='owned'&lt;/script&gt;&lt;img src=x onerror="document.title='owned'"&gt;�[31mred� �desrever� �� ]]&gt; &amp;amp; "quoted", 'single'   \u003c

1 of 4 seeds failed: crash 1 (seed 2)
replay it: ./lab replay Raft2B.Z --seed 2
</failure>
  </testcase>
  <testcase classname="hostile.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <system-out>2A: 100 of 100 points
2B: 45.12 of 100 points
  Raft2B.Z (crash): -52.5
  outcome: crash takes 5% of 47.50: -2.38
</system-out>
 </testsuite>
 <testsuite name="partial" time="1.250" tests="5" failures="2" errors="0" skipped="0">
  <testcase classname="partial" name="build" />
  <testcase classname="partial.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="partial.Raft2A" name="Y">
   <properties>
    <property name="points" value="10" />
    <property name="weight" value="40" />
    <property name="passed" value="2" />
    <property name="runs" value="4" />
    <property name="seed" value="2" />
    <property name="replay" value="./lab replay Raft2A.Y --seed 2" />
   </properties>
   <failure type="liveness" message="liveness broken">seed 2: liveness broken
wanted 1, got 2

2 of 4 seeds failed: liveness 2 (seeds 2, 4)
replay it: ./lab replay Raft2A.Y --seed 2
</failure>
  </testcase>
  <testcase classname="partial.Raft2B" name="Z">
   <properties>
    <property name="points" value="17.5" />
    <property name="weight" value="70" />
    <property name="passed" value="3" />
    <property name="runs" value="4" />
    <property name="seed" value="3" />
    <property name="replay" value="./lab replay Raft2B.Z --seed 3" />
   </properties>
   <failure type="hang" message="hang broken">seed 3: hang broken
wanted 1, got 2

1 of 4 seeds failed: hang 1 (seed 3)
replay it: ./lab replay Raft2B.Z --seed 3
</failure>
  </testcase>
  <testcase classname="partial.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <system-out>2A: 66.5 of 100 points
  Raft2A.Y (liveness): -30
  outcome: liveness takes 5% of 70.00: -3.5
2B: 45.12 of 100 points
  Raft2B.Z (hang): -52.5
  outcome: hang takes 5% of 47.50: -2.38
</system-out>
 </testsuite>
 <testsuite name="perfect" time="1.250" tests="5" failures="0" errors="0" skipped="0">
  <testcase classname="perfect" name="build" />
  <testcase classname="perfect.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="perfect.Raft2A" name="Y">
   <properties>
    <property name="points" value="40" />
    <property name="weight" value="40" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="perfect.Raft2B" name="Z">
   <properties>
    <property name="points" value="70" />
    <property name="weight" value="70" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="perfect.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <system-out>2A: 100 of 100 points
2B: 100 of 100 points
</system-out>
 </testsuite>
 <testsuite name="safety-capped" time="1.250" tests="5" failures="1" errors="0" skipped="0">
  <testcase classname="safety-capped" name="build" />
  <testcase classname="safety-capped.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="20" />
    <property name="runs" value="20" />
   </properties>
  </testcase>
  <testcase classname="safety-capped.Raft2A" name="Y">
   <properties>
    <property name="points" value="40" />
    <property name="weight" value="40" />
    <property name="passed" value="20" />
    <property name="runs" value="20" />
   </properties>
  </testcase>
  <testcase classname="safety-capped.Raft2B" name="Z">
   <properties>
    <property name="points" value="35" />
    <property name="weight" value="70" />
    <property name="passed" value="19" />
    <property name="runs" value="20" />
    <property name="seed" value="7" />
    <property name="replay" value="./lab replay Raft2B.Z --seed 7" />
   </properties>
   <failure type="safety" message="safety broken">seed 7: safety broken
wanted 1, got 2

1 of 20 seeds failed: safety 1 (seed 7)
replay it: ./lab replay Raft2B.Z --seed 7
</failure>
  </testcase>
  <testcase classname="safety-capped.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="20" />
    <property name="runs" value="20" />
   </properties>
  </testcase>
  <system-out>2A: 100 of 100 points
2B: 58.5 of 100 points
  Raft2B.Z (safety): -35
  wrong answer: safety takes 10% of 65.00: -6.5
</system-out>
 </testsuite>
 <testsuite name="skipped" time="1.250" tests="5" failures="0" errors="0" skipped="1">
  <testcase classname="skipped" name="build" />
  <testcase classname="skipped.Raft2A" name="X">
   <properties>
    <property name="points" value="60" />
    <property name="weight" value="60" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="skipped.Raft2A" name="Y">
   <properties>
    <property name="points" value="40" />
    <property name="weight" value="40" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="skipped.Raft2B" name="Z">
   <properties>
    <property name="points" value="70" />
    <property name="weight" value="70" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="skipped.Raft2B" name="W">
   <properties>
    <property name="points" value="0" />
    <property name="weight" value="30" />
    <property name="passed" value="0" />
    <property name="runs" value="4" />
   </properties>
   <skipped message="skip" />
  </testcase>
  <system-out>2A: 100 of 100 points
2B: 70 of 100 points
  Raft2B.W (open): -30
</system-out>
 </testsuite>
 <testsuite name="with-hidden-tests" time="1.250" tests="5" failures="1" errors="0" skipped="0">
  <testcase classname="with-hidden-tests" name="build" />
  <testcase classname="with-hidden-tests.Raft2A" name="X">
   <properties>
    <property name="points" value="15" />
    <property name="weight" value="60" />
    <property name="passed" value="3" />
    <property name="runs" value="4" />
    <property name="seed" value="8867816627171002" />
    <property name="replay" value="./lab replay Raft2A.X --seed 8867816627171002" />
   </properties>
   <failure type="liveness" message="liveness broken">seed 2: liveness broken
wanted 1, got 2

1 of 4 seeds failed: liveness 1 (seed 8867816627171002)
replay it: ./lab replay Raft2A.X --seed 8867816627171002
</failure>
  </testcase>
  <testcase classname="with-hidden-tests.Raft2A" name="Y">
   <properties>
    <property name="points" value="40" />
    <property name="weight" value="40" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="with-hidden-tests.Raft2B" name="Z">
   <properties>
    <property name="points" value="70" />
    <property name="weight" value="70" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <testcase classname="with-hidden-tests.Raft2B" name="W">
   <properties>
    <property name="points" value="30" />
    <property name="weight" value="30" />
    <property name="passed" value="4" />
    <property name="runs" value="4" />
   </properties>
  </testcase>
  <system-out>2A: 52.25 of 100 points
  Raft2A.X (liveness): -45
  outcome: liveness takes 5% of 55.00: -2.75
2B: 100 of 100 points
</system-out>
 </testsuite>
</testsuites>
