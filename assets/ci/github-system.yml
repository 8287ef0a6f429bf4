# ringleader surveys a real system at every push, and fails if it does worse than failover.expected
# allows. Copy this file to .github/workflows/failover.yml, fill in REPOSITORY, and change the lines
# marked "yours". Then create the file of expected failures, review it, and commit it:
#
#     ringleader survey --expected failover.expected --update --repeat 3 -- etcd
name: failover
on: [push, pull_request]
permissions:
  contents: read
env:
  RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
  RINGLEADER_AT: main # preferably a tag or a commit

jobs:
  failover:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - name: Install the system and ringleader
        run: |
          sudo apt-get update
          sudo apt-get install -y etcd-server python3-etcd3 python3-yaml # yours
          git clone "$RINGLEADER_FROM" .ringleader
          (cd .ringleader && git checkout "$RINGLEADER_AT" && .ci/deps install && sudo make install)
      - name: Allow user namespaces # Ubuntu disables them; -e ignores an unknown setting
        run: sudo sysctl -e kernel.apparmor_restrict_unprivileged_userns=0
      - name: Failover
        run: |
          mkdir -p report
          ringleader survey --expected failover.expected -q \
            --report "$GITHUB_STEP_SUMMARY" --report report/failover.html \
            -- etcd # yours
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: report
          path: |
            report
            ringleader-failure-*
