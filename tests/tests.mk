# Tests, benchmarks and style checks.  Included by the Makefile; see tests/README.md.
#
# New tests are found by directory.  Marker comments in a test select the targets that run it.

# KINDS selects test directories; ONLY selects tests by substrings of their paths.
ONLY ?=
KINDS ?= systems tty oracles tools cli stress unit scenarios
# ALL=1: the slow tests run, too, and the others try more seeds, rows and failures.
export ALL ?=
# The systems that test_failover.py and the conformance suite run.
export SYSTEMS ?= redis etcd
FUZZ_SECONDS ?= 20
# 0: libFuzzer picks a random seed.
FUZZ_SEED ?= 0
# Version 22: each version formats and warns differently.
llvm_tool = $(if $(shell command -v $(1)-22),$(1)-22,$(1))
CLANG_FORMAT ?= $(call llvm_tool,clang-format)
CLANG_TIDY ?= $(call llvm_tool,clang-tidy)

# ---- flags ------------------------------------------------------------------
CMOCKA_CFLAGS := $(call pkg,--cflags cmocka)
CMOCKA_LIBS := $(call pkg,--libs cmocka)
# -O0 compiles tests three times as fast.  Most tests ignore cmocka's state parameter.
TEST_CFLAGS = $(ALL_CFLAGS) -O0 -U_FORTIFY_SOURCE -Wno-unused-parameter $(SYSTEM_CFLAGS) $(FULL_CFLAGS) -Itests $(CMOCKA_CFLAGS) \
    $(if $(DEBUG),,-g0)
comma := ,
TEST_LIBS = $(if $(DEBUG),,-Wl$(comma)-S) $(CMOCKA_LIBS) $(ALL_LIBS) -lutil -lm

# ---- files ------------------------------------------------------------------
# In a directory of tests, lib* are helpers; those in C are linked into each program of that directory.
find_tests = $(sort $(foreach f,$(wildcard $(addprefix tests/,$(1))),$(if $(filter lib%,$(notdir $(f))),,$(f))))
helpers = $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/$(1)/lib*.c))
programs = $(patsubst %.c,$(BUILD)/%,$(filter %.c,$(1)))

TESTS_unit := $(call find_tests,unit/*/*.c)
TESTS_cli := $(call find_tests,cli/*/*.txt)
TESTS_scenarios := $(wildcard assets/scenarios/*.ring)
TESTS_tty := $(call find_tests,tty/*.c tty/*.sh)
TESTS_oracles := $(call find_tests,oracles/*/*.txt oracles/model_checker/*.c oracles/model_checker/tables oracles/model_checker/agree_programs.py)
TESTS_stress := $(call find_tests,stress/fuzz/*.c stress/chaos/*.c stress/chaos/*.txt stress/memory/*.sh)
TESTS_systems := $(call find_tests,systems/without-clusters systems/test_*.py systems/*.txt)
TESTS_tools := $(call find_tests,tools/*.txt)
TESTS_web := $(call find_tests,web/*.js)
TESTS_docs := $(wildcard README.md assets/manual/*.md assets/manual/reference/*.md src/*.md tests/README.md tests/oracles/*/README.md)
TESTS_lint := $(wildcard .ci/lint/*)

# The only real-time tests of plain `make test`.  The first ones take longest.
SMOKE_TESTS := tests/systems/test_failover.py tests/systems/test_mechanisms.py tests/tty/lesson.c \
    tests/systems/test_fencing.py assets/scenarios/succession-10.ring tests/cli/run/do.txt \
    tests/cli/nodes/real-time.txt tests/unit/runtime/threads_cluster.c tests/stress/chaos/chaos.c

# $(call marked,WORD): the tests with the marker comment `WORD: reason`.
CANDIDATES := $(foreach k,$(KINDS),$(TESTS_$(k)))
marked = $(shell grep -lE '^(.|/[*]) ($(1)): ' $(CANDIDATES) /dev/null)
containing = $(foreach t,$(CANDIDATES),$(if $(strip $(foreach o,$(1),$(findstring $o,$t))),$t))

REAL_TIME := $(sort $(call marked,real time) $(filter-out %/without-clusters,$(TESTS_systems)) \
    $(filter-out %/completions.sh,$(TESTS_tty)) $(TESTS_scenarios) $(TESTS_docs) $(TESTS_web))
# Transcripts whose other commands run in virtual time.
PARTLY_REAL_TIME := $(call marked,real-time command)

# What the user names runs whole.
TIER ?= $(if $(ONLY)$(ALL)$(filter-out file,$(origin KINDS)),named,quick)
ifeq ($(TIER),quick)
VIRTUAL_TIME_TESTS := $(filter-out $(REAL_TIME) $(call marked,slow$(if $(SAN),|slow with a sanitizer)),$(CANDIDATES))
REAL_TIME_TESTS := $(filter $(CANDIDATES),$(SMOKE_TESTS))
else ifeq ($(TIER),slow)
VIRTUAL_TIME_TESTS := $(filter-out $(REAL_TIME),$(call marked,slow|deep$(if $(SAN),|slow with a sanitizer)))
else ifeq ($(TIER),real-time)
REAL_TIME_TESTS := $(filter $(REAL_TIME) $(PARTLY_REAL_TIME),$(CANDIDATES))
else ifeq ($(TIER),named)
NAMED := $(if $(ONLY),$(call containing,$(ONLY)),$(filter-out $(if $(ALL),,$(call marked,slow)),$(CANDIDATES)))
VIRTUAL_TIME_TESTS := $(filter-out $(REAL_TIME) $(PARTLY_REAL_TIME),$(NAMED))
REAL_TIME_TESTS := $(filter $(REAL_TIME) $(PARTLY_REAL_TIME),$(NAMED))
else
$(error TIER is quick, slow, real-time or named, not $(TIER))
endif

TESTS := $(VIRTUAL_TIME_TESTS) $(REAL_TIME_TESTS)
ifeq ($(ONLY),)
TESTS := $(filter-out $(if $(SAN),$(call marked,no sanitizer)),$(TESTS))
TESTS := $(if $(filter tsan,$(SAN)),$(filter %.ring $(call marked,threads),$(TESTS)),$(TESTS))
endif
# Without its clusters, a page of the manual can share the machine.
RUN_ALONE := $(filter $(call marked,alone) $(if $(ALL)$(DEEP),$(TESTS_docs)),$(filter $(REAL_TIME_TESTS),$(TESTS)))
RUN_ARGUMENTS := $(filter $(VIRTUAL_TIME_TESTS),$(TESTS)) \
    --real-time $(filter-out $(VIRTUAL_TIME_TESTS) $(RUN_ALONE),$(TESTS)) --alone $(RUN_ALONE)

# ---- tests --------------------------------------------------------------------
$(BUILD)/tests/%.o: tests/%.c $(BUILD)/flags.list
	@mkdir -p $(@D)
	$(call progress,CC,$<)$(compile) $(TEST_CFLAGS)

define dir_rule
$(call programs,$(call find_tests,$(1)/*.c)): %: %.o $(call helpers,$(1)) $(LIBRARY)
	$$(call progress,LINK,$$@)$$(CC) $$(ALL_LDFLAGS) $$(TEST_LDFLAGS) -o $$@ $$(filter-out $$(EXCLUDED_HELPERS),$$^) $$(TEST_LIBS)
endef
$(foreach f,unit/* tty stress/fuzz stress/chaos oracles/model_checker tools/bench,$(eval $(call dir_rule,$(f))))
# These tests intercept the wrapped calls to inject failures.
$(BUILD)/tests/unit/runtime/session_trace_source: TEST_LDFLAGS = -Wl,--wrap=state_apply_event
$(BUILD)/tests/unit/runtime/program_realtime_starved: TEST_LDFLAGS = -Wl,--wrap=process_is_busy
$(BUILD)/tests/unit/runtime/threads_fail: TEST_LDFLAGS = -Wl,--wrap=pthread_create
# these search millions of states
$(BUILD)/tests/oracles/model_checker/%.o: TEST_CFLAGS += -O2
# libFuzzer has a main of its own
FUZZERS := $(call programs,$(call find_tests,stress/fuzz/*.c))
ifeq ($(SAN),fuzz)
$(FUZZERS): TEST_LDFLAGS = -fsanitize=fuzzer
$(FUZZERS): EXCLUDED_HELPERS = $(BUILD)/tests/stress/fuzz/lib_replay.o
endif

.PHONY: test-programs test test-slow test-real-time test-systems test-docs lint test-asan test-tsan model-check golden fuzz
MAKE_TEST = +@$(MAKE) --no-print-directory test
test-programs: all $(call programs,$(TESTS))
# Use exec, because make forwards signals only to its direct child.
test: test-programs $(if $(filter web,$(KINDS)),web browser) ## the tests; KINDS='unit tty', ONLY=part-of-path, ALL=1
	@BUILD='$(BUILD)' CC='$(CC)' SAN='$(SAN)' RINGLEADER='$(PROGRAM)' exec tests/run $(RUN_ARGUMENTS)
test-slow: ## the virtual-time tests marked `slow:`, and those marked `deep:` with ALL=1
	$(MAKE_TEST) DEEP=1 TIER=slow
test-real-time: ## every real-time test, and the examples of the docs with their clusters; LOAD=1 beside busy loops
	$(MAKE_TEST) DEEP=1 TEST_TIMEOUT=3600 TIER=real-time KINDS='$(KINDS)$(if $(filter file,$(origin KINDS)),$(if $(SAN),, docs))'
test-systems: ## the tests in tests/systems; SYSTEMS='patroni redis' for the conformance suite
	$(MAKE_TEST) DEEP=1 TEST_TIMEOUT=3600 KINDS=systems
test-docs: ## the links of the README and the manual, and the examples that need no cluster; ALL=1 for the others
	$(MAKE_TEST) KINDS=docs
lint: ## lint the sources
	@! command -v micromamba > /dev/null || .ci/linters
	$(MAKE_TEST) KINDS=lint
test-asan: ## `make test` under AddressSanitizer and UBSan
	$(MAKE_TEST) SAN=asan
test-tsan: ## the tests of `make test` that have threads, under ThreadSanitizer
	$(MAKE_TEST) SAN=tsan
model-check: ## every row of the model checker's tables
	$(MAKE_TEST) ALL=1 TEST_TIMEOUT=3600 ONLY=oracles/model_checker/
golden: ## update the expected output in transcripts and docs (review the diff); ONLY=part-of-path
	$(MAKE_TEST) GOLDEN_UPDATE=1 KINDS='$(sort $(KINDS) docs)'
fuzz: ## libFuzzer (clang) looks for inputs that crash, FUZZ_SECONDS=20 for each target
	@$(MAKE) --no-print-directory CC=$$(.ci/compiler clang) SAN=fuzz fuzz-search
.PHONY: fuzz-search $(FUZZERS:%=%.search)
fuzz-search: $(FUZZERS:%=%.search)
$(FUZZERS:%=%.search): %.search: %
	@mkdir -p $<.found
	$(call progress,FUZZ,$(notdir $<))$< -max_total_time=$(FUZZ_SECONDS) -seed=$(FUZZ_SEED) -timeout=10 -rss_limit_mb=2048 \
	    -artifact_prefix=$<-crash- $(addprefix -dict=,$(wildcard tests/stress/fuzz/$(notdir $<).dict)) \
	    $<.found tests/stress/fuzz/corpus/$(notdir $<) > $<.log 2>&1 || { tail -n 40 $<.log; exit 1; }

# ---- manual tools, one per directory ----------- -----------------------------------
.PHONY: soak bench pictures mutate systems test-output test-explain debian
debian: ## as root: `make run` and `make test` on a bare Debian 12, 13 and sid; ARGS=trixie
	@tests/tools/debian/run $(ARGS)
test-explain: all ## check `explain` against random faults on real systems; ARGS='--systems etcd redis'
	@RINGLEADER='$(PROGRAM)' tests/oracles/logs/truth.py --record build/explain-runs $(ARGS)
test-output: all ## check the output of thousands of random runs; ARGS='--only incident built-in:7'
	@RINGLEADER='$(PROGRAM)' tests/oracles/output/check.py --scale 200 --jobs "$$(getconf _NPROCESSORS_ONLN)" $(ARGS)
bench: $(call programs,$(call find_tests,tools/bench/*.c)) ## measure speed, and how soon `test` finds bugs; ARGS='dashboard model logs bugs baseline costs with'
pictures: ## regenerate the pictures in README.md
mutate: ## mutation testing of the election; ARGS=quick for a sample
systems: ## test every installed system and store once; ARGS='NAME...'
soak: ## an hour of random keys and of `test`; ARGS='--minutes 5 etcd'
soak bench pictures mutate systems: all
	@BUILD='$(BUILD)' CC='$(CC)' SAN='$(SAN)' RINGLEADER='$(PROGRAM)' TESTS='$(TESTS)' tests/tools/$@/run $(ARGS)

# ---- style --------------------------------------------------------------------
.PHONY: tidy
SYSTEM_SOURCES = $(addprefix src/,$(SYSTEM_OBJECTS))
# A changed header is checked with the source of the same name.
CHANGED_SOURCES = $(patsubst include/%,src/%,$(addsuffix .c,$(basename \
    $(shell git diff --name-only '$(BASE)' -- '*.[ch]'; git ls-files --others --exclude-standard -- '*.[ch]'))))
TIDY_SOURCES = $(filter $(if $(BASE),$(CHANGED_SOURCES),%),$(SOURCES) $(wildcard src/web/*.c))
# A header of the tests is checked by itself, because its users may be exempt.
TIDY_TESTS = $(filter $(if $(BASE),$(CHANGED_SOURCES) $(CHANGED_SOURCES:.c=.h),%),$(filter %.c %.h,$(shell .ci/linted-tests)))
tidy: ## clang-tidy on src/ and the linted tests; BASE=origin/main checks only what has changed since
	@$(if $(BASE),git rev-parse --verify '$(BASE)^{commit}' > /dev/null)
	@$(if $(filter src/web/%,$(TIDY_SOURCES)),.ci/deps web)
	@status=0; export CLANG_TIDY='$(CLANG_TIDY)'; \
	.ci/tidy $(STD_CFLAGS) $(HEADERS) -- $(filter-out $(SYSTEM_SOURCES) src/web/%,$(TIDY_SOURCES)) || status=1; \
	.ci/tidy $(STD_CFLAGS) $(HEADERS) $(SYSTEM_CFLAGS) $(FULL_CFLAGS) $(VERSION_CFLAGS) -- $(filter $(SYSTEM_SOURCES),$(TIDY_SOURCES)) || status=1; \
	.ci/tidy $(WEB_CFLAGS) $(VERSION_CFLAGS) -- $(filter src/web/%,$(TIDY_SOURCES)) || status=1; \
	.ci/tidy -x c $(STD_CFLAGS) $(HEADERS) $(SYSTEM_CFLAGS) $(FULL_CFLAGS) -Itests $(CMOCKA_CFLAGS) -- $(TIDY_TESTS) || status=1; \
	exit $$status

.PHONY: format format-check
C_FILES = $(filter-out src/web/libc/%,$(shell find src include -name '*.[ch]')) $(filter-out tests/data/%,$(shell find tests -name '*.[ch]'))
format: ## clang-format, in place
	@CLANG_FORMAT='$(CLANG_FORMAT)' .ci/format $(C_FILES)
format-check: ## clang-format, check only
	@CLANG_FORMAT='$(CLANG_FORMAT)' .ci/format --check $(C_FILES)
