# Tests, benchmarks and checks of style; the Makefile includes this.  tests/README.md explains them.
#
# Nothing here has to be edited for a new test: it is found by its folder, and says itself when it runs.

# ---- what may be set on the command line ------------------------------------
# Kinds of tests, and parts of the paths of those that are wanted.
KINDS ?= systems tty oracles tools unit stress cli
ONLY ?=
# ALL=1: the slow tests run, too, and the others try more seeds, rows and failures.
export ALL ?=
# The adapters that the conformance suite runs.
export SYSTEMS ?= redis etcd
FUZZ_SECONDS ?= 20
# 0: libFuzzer draws a seed.
FUZZ_SEED ?= 0
CLANG_FORMAT ?= clang-format
CLANG_TIDY ?= clang-tidy

# ---- flags ------------------------------------------------------------------
CMOCKA_CFLAGS := $(call pkg,--cflags cmocka)
CMOCKA_LIBS := $(call pkg,--libs cmocka)
# Tests compile three times as fast when nobody optimises them; cmocka gives each a state that few use.
TEST_CFLAGS = $(OUR_CFLAGS) -O0 -U_FORTIFY_SOURCE -Wno-unused-parameter $(SYSTEM_CFLAGS) $(FULL_CFLAGS) -Itests $(CMOCKA_CFLAGS) \
    $(if $(DEBUG),,-g0)
comma := ,
TEST_LIBS = $(if $(DEBUG),,-Wl$(comma)-S) $(CMOCKA_LIBS) $(OUR_LIBS) -lutil -lm

# ---- files ------------------------------------------------------------------
# In a folder of tests, lib* are helpers; those in C are linked into each program of that folder.
found = $(sort $(foreach f,$(wildcard $(addprefix tests/,$(1))),$(if $(filter lib%,$(notdir $(f))),,$(f))))
helpers = $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/$(1)/lib*.c))
programs = $(patsubst %.c,$(BUILD)/%,$(filter %.c,$(1)))

TESTS_unit := $(call found,unit/*/*.c)
TESTS_cli := $(call found,cli/*/*.txt) $(wildcard assets/scenarios/*.ring)
TESTS_tty := $(call found,tty/*.c tty/*.sh)
TESTS_oracles := $(call found,oracles/*/*.txt oracles/prove/*.c oracles/prove/tables oracles/prove/agree_programs.py)
TESTS_stress := $(call found,stress/fuzz/*.c stress/chaos/*.c stress/chaos/*.txt stress/memory/*.sh)
TESTS_systems := $(call found,systems/test_*.py) $(call found,systems/*.txt)
TESTS_tools := $(call found,tools/*.txt)
TESTS_web := $(call found,web/*.js)
TESTS_pages := $(wildcard README.md assets/manual/*.md assets/manual/reference/*.md src/*.md tests/README.md tests/oracles/*/README.md)
TESTS_lint := $(wildcard .ci/lint/*)

# $(call saying,WORD): the tests that have a line of comment `WORD: why`.
CANDIDATES := $(foreach k,$(KINDS),$(TESTS_$(k)))
saying = $(shell grep -lE '^(.|/[*]) $(1): ' $(CANDIDATES) /dev/null)
containing = $(foreach t,$(CANDIDATES),$(if $(strip $(foreach o,$(1),$(findstring $o,$t))),$t))

ifneq ($(ONLY)$(SAYING),)
TESTS := $(call containing,$(ONLY)) $(if $(SAYING),$(call saying,($(SAYING))))
else
TESTS := $(filter-out $(if $(ALL),,$(call saying,slow)) $(if $(SAN),$(call saying,no sanitizer)),$(CANDIDATES))
endif

# ---- tests --------------------------------------------------------------------
$(BUILD)/tests/%.o: tests/%.c $(BUILD)/flags.list
	@mkdir -p $(@D)
	$(call say,CC,$<)$(compile) $(TEST_CFLAGS)

define folder_rule
$(call programs,$(call found,$(1)/*.c)): %: %.o $(call helpers,$(1)) $(LIBRARY)
	$$(call say,LINK,$$@)$$(CC) $$(OUR_LDFLAGS) $$(TEST_LDFLAGS) -o $$@ $$(filter-out $$(HELPERS_LEFT_OUT),$$^) $$(TEST_LIBS)
endef
$(foreach f,unit/* tty stress/fuzz stress/chaos oracles/prove tools/bench,$(eval $(call folder_rule,$(f))))
# lets the k-th of these calls fail
$(BUILD)/tests/unit/runtime/session_trace_source: TEST_LDFLAGS = -Wl,--wrap=state_apply_event
$(BUILD)/tests/unit/runtime/threads_fail: TEST_LDFLAGS = -Wl,--wrap=pthread_create,--wrap=calloc,--wrap=realloc
# these search millions of states
$(BUILD)/tests/oracles/prove/%.o: TEST_CFLAGS += -O2
# libFuzzer has a main of its own
FUZZERS := $(call programs,$(call found,stress/fuzz/*.c))
ifeq ($(SAN),fuzz)
$(FUZZERS): TEST_LDFLAGS = -fsanitize=fuzzer
$(FUZZERS): HELPERS_LEFT_OUT = $(BUILD)/tests/stress/fuzz/lib_replay.o
endif

.PHONY: test-programs test deep pages lint chaos prove golden fuzz
AGAIN = +@$(MAKE) --no-print-directory test
test-programs: all $(call programs,$(TESTS))
# With exec, for make passes a signal on to no one but its own child.
test: test-programs $(if $(filter web,$(KINDS)),web browser) ## the tests; KINDS='unit tty', ONLY=part-of-path, ALL=1
	@BUILD='$(BUILD)' CC='$(CC)' SAN='$(SAN)' RINGLEADER='$(PROGRAM)' exec tests/run $(TESTS)
deep: ## the tests that say `slow:`, and with ALL=1 those that say `deep:`
	$(AGAIN) DEEP=1 SAYING='slow|deep' ONLY='$(shell grep -l 'mark[.]slow' $(TESTS_systems))'
pages: ## the examples and links of the README and the manual
	$(AGAIN) KINDS=pages
lint: ## the rules for the sources
	@! command -v micromamba > /dev/null || .ci/conda linters
	$(AGAIN) KINDS=lint
chaos: ## the scenarios and the tests that say `threads:`, under ThreadSanitizer
	$(AGAIN) SAN=tsan SAYING=threads ONLY=.ring
prove: ## every row of the model checker's tables
	$(AGAIN) ALL=1 TEST_TIMEOUT=3600 ONLY=oracles/prove/
golden: ## write the outputs in transcripts and pages anew (then read the diff); ONLY=part-of-path
	$(AGAIN) GOLDEN_UPDATE=1 KINDS='$(sort $(KINDS) pages)'
fuzz: ## libFuzzer (clang) looks for inputs that crash, FUZZ_SECONDS=20 for each target
	@$(MAKE) --no-print-directory CC=clang SAN=fuzz fuzz-search
.PHONY: fuzz-search $(FUZZERS:%=%.search)
fuzz-search: $(FUZZERS:%=%.search)
$(FUZZERS:%=%.search): %.search: %
	@mkdir -p $<.found
	$(call say,FUZZ,$(notdir $<))$< -max_total_time=$(FUZZ_SECONDS) -seed=$(FUZZ_SEED) -timeout=10 -rss_limit_mb=2048 \
	    -artifact_prefix=$<-crash- $(addprefix -dict=,$(wildcard tests/stress/fuzz/$(notdir $<).dict)) \
	    $<.found tests/stress/fuzz/corpus/$(notdir $<) > $<.log 2>&1 || { tail -n 40 $<.log; exit 1; }

# ---- tools for people, each in its own folder -----------------------------------
.PHONY: soak bench pictures mutate systems claims outages debian
debian: ## as root: `make run` and `make test` on a bare Debian 12, 13 and sid; ARGS=trixie
	@tests/tools/debian/run $(ARGS)
outages: all ## holds `explain` against random faults on real systems; ARGS='--systems etcd redis'
	@RINGLEADER='$(PROGRAM)' tests/oracles/logs/truth.py --record build/outages $(ARGS)
claims: all ## no false sentence in thousands of random runs; ARGS='--only story built-in:7'
	@RINGLEADER='$(PROGRAM)' tests/oracles/claims/check.py --scale 200 --jobs "$$(getconf _NPROCESSORS_ONLN)" $(ARGS)
bench: $(call programs,$(call found,tools/bench/*.c)) ## measure speed, and how soon `test` finds mistakes; ARGS='dashboard model logs bugs baseline'
pictures: ## those of README.md
mutate: ## does any test notice a changed rule; ARGS=quick for a sample
systems: ## every real system and store that is installed is tried once; ARGS='NAME...'
soak: ## an hour of random keys and of `test`; ARGS='--minutes 5 etcd'
soak bench pictures mutate systems: all
	@BUILD='$(BUILD)' CC='$(CC)' SAN='$(SAN)' RINGLEADER='$(PROGRAM)' TESTS='$(TESTS)' tests/tools/$@/run $(ARGS)

# ---- style --------------------------------------------------------------------
.PHONY: tidy
SYSTEM_STEMS = $(SYSTEM_OBJECTS:%.o=%)
PURE_SOURCES = $(foreach s,$(SOURCES),$(if $(filter $(SYSTEM_STEMS),$(s:src/%.c=%)),,$(s)))
tidy: ## clang-tidy on src/
	@status=0; export CLANG_TIDY='$(CLANG_TIDY)'; \
	.ci/tidy $(STD_CFLAGS) $(HEADERS) -- $(PURE_SOURCES) || status=1; \
	.ci/tidy $(STD_CFLAGS) $(HEADERS) $(SYSTEM_CFLAGS) $(FULL_CFLAGS) $(VERSION_CFLAGS) -- $(filter-out $(PURE_SOURCES),$(SOURCES)) || status=1; \
	.ci/deps web && .ci/tidy $(WEB_CFLAGS) $(VERSION_CFLAGS) -- $(wildcard src/web/*.c) || status=1; \
	exit $$status

.PHONY: format format-check
C_FILES = $(filter-out src/web/libc/%,$(shell find src include -name '*.[ch]')) $(filter-out tests/data/%,$(shell find tests -name '*.[ch]'))
format: ## clang-format, in place
	@CLANG_FORMAT='$(CLANG_FORMAT)' .ci/format $(C_FILES)
format-check: ## clang-format, complaining only
	@CLANG_FORMAT='$(CLANG_FORMAT)' .ci/format --check $(C_FILES)
