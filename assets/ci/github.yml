# ringleader tests your program at every push. Copy this file to .github/workflows/elections.yml,
# fill in REPOSITORY, and change the lines marked "yours".
name: elections
on: [push, pull_request]
permissions:
  contents: read
env:
  RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
  RINGLEADER_AT: main # preferably a tag or a commit, to pin the version

jobs:
  elections:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - name: Build the node
        run: make node # yours
      - name: Install ringleader
        run: |
          git clone "$RINGLEADER_FROM" .ringleader
          cd .ringleader
          git checkout "$RINGLEADER_AT"
          .ci/deps install
          sudo make install
      - name: Scenarios
        run: |
          mkdir -p report
          ringleader run ./*.ring --engine sim --seed 1 -q \
            --report "$GITHUB_STEP_SUMMARY" --report report/scenarios.html \
            -- ./node # yours
      - name: Random faults
        run: |
          ringleader test --only random --seeds 1..100 --nodes 3 -q --keep report \
            --report "$GITHUB_STEP_SUMMARY" --report report/random-faults.html \
            -- ./node # yours
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: report
          path: |
            report
            ringleader-failure-*
