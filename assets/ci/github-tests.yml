# Your own tests run against a real cluster at every push. Copy this file to
# .github/workflows/failover-tests.yml, fill in REPOSITORY, and change the lines marked "yours".
name: failover tests
on: [push, pull_request]
permissions:
  contents: read
env:
  RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
  RINGLEADER_AT: main # preferably a tag or a commit

jobs:
  failover-tests:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - name: Install the system, the tests' dependencies and ringleader # the tests have no internet
        run: |
          sudo apt-get update
          sudo apt-get install -y redis-server python3-redis python3-pytest # yours
          git clone "$RINGLEADER_FROM" .ringleader
          (cd .ringleader && git checkout "$RINGLEADER_AT" && .ci/deps install && sudo make install)
      - name: Allow user namespaces # Ubuntu disables them; -e ignores an unknown setting
        run: sudo sysctl -e kernel.apparmor_restrict_unprivileged_userns=0
      - name: Tests
        run: ringleader with redis --timeouts short -- pytest tests/failover # yours
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: failure
          path: ringleader-failure-*
