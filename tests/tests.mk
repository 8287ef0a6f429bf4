# Tests, benchmarks and checks of style; the Makefile includes this.  tests/README.md explains them.
#
# Nothing here has to be edited for a new test: tests are the files of tests/<kind>/.

# ---- what may be set on the command line ------------------------------------
# Kinds of tests, and parts of the names of those that are wanted.
KINDS ?= tty prove examples unit transcripts memory fuzz lint
ONLY ?=
# ALL=1: tests try more seeds, rows and failures.
export ALL ?=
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
# tests/<kind>/lib*.c are helpers, linked into every program of the kind.
helpers = $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/$(1)/lib*.c))
programs = $(patsubst %.c,$(BUILD)/%,$(filter-out tests/$(1)/lib%,$(wildcard tests/$(1)/*.c)))
# Millions of states are not for a sanitizer: there the model checker in the transcripts explores a few thousand.
TESTS_unit = $(filter-out $(if $(SAN),%/bench_explore_search %/bench_explore_reductions), \
    $(call programs,unit))
SCENARIOS = $(wildcard assets/scenarios/*.ring)
# Nor is what mostly runs other programs: a build, shells, the table of all programs.
TESTS_transcripts = $(filter-out $(if $(SAN),%/ci-jobs.txt %/nodes/agree.txt \
    %/tours/claims.txt %/tours/check-clock.txt,$(if $(ALL)$(ONLY)$(GOLDEN_UPDATE),,tests/transcripts/tours/%)), \
    $(SCENARIOS) $(wildcard tests/transcripts/*.txt tests/transcripts/*/*.txt))
TESTS_tty = $(filter-out $(if $(SAN),%/completions.sh),$(call programs,tty) $(wildcard tests/tty/*.sh))
TESTS_fuzz = $(call programs,fuzz)
TESTS_lint = $(wildcard tests/lint/*.sh tests/lint/*.py)
TESTS_memory = $(wildcard tests/memory/*.sh)
# what has threads: chaos of its own, the tests of the layer, scenarios, the dashboard, many jobs
TESTS_chaos = $(call programs,chaos) $(filter %_threads %/program_live $(BUILD)/tests/unit/threads_%,$(TESTS_unit)) \
    $(SCENARIOS) $(BUILD)/tests/tty/monkey $(wildcard tests/chaos/*.txt) tests/transcripts/systems/writes.txt
TESTS_prove = tests/prove/tables $(if $(SAN),,$(call programs,prove) tests/prove/agree_programs.py)
# as readers do them: they build without a sanitizer
TESTS_examples = $(if $(SAN),,$(wildcard README.md assets/manual/*.md src/*.md tests/README.md tests/prove/README.md))
# in a browser, and so without a sanitizer
TESTS_web = $(filter-out tests/web/lib%,$(wildcard tests/web/*.js))
# Under a sanitizer these are slow, and so need ALL=1 or ONLY there.
SLOW_SANITIZED = %/transcripts/claims.txt %/tours/survey-links.txt %/tours/all-scenarios.txt %/bench_check_programs \
    %/nodes/check.txt %/nodes/gallery.txt %/transcripts/lessons.txt %/tours/etcd-pre-vote.txt \
    %/tours/bugs.txt %/logs/truth.txt
ALL_TESTS = $(filter-out $(if $(SAN),$(if $(ALL)$(ONLY),,$(SLOW_SANITIZED))),$(foreach k,$(KINDS),$(TESTS_$(k))))
TESTS = $(if $(ONLY),$(foreach t,$(ALL_TESTS),$(if $(strip $(foreach o,$(ONLY),$(findstring $o,$t))),$t)),$(ALL_TESTS))

# ---- tests --------------------------------------------------------------------
$(BUILD)/tests/%.o: tests/%.c $(BUILD)/flags.list
	@mkdir -p $(@D)
	$(call say,CC,$<)$(compile) $(TEST_CFLAGS)

define kind_rule
$(call programs,$(1)): $(BUILD)/tests/$(1)/%: $(BUILD)/tests/$(1)/%.o $(call helpers,$(1)) $(LIBRARY)
	$$(call say,LINK,$$@)$$(CC) $$(OUR_LDFLAGS) $$(TEST_LDFLAGS) -o $$@ $$(filter-out $$(HELPERS_LEFT_OUT),$$^) $$(TEST_LIBS)
endef
$(foreach k,unit tty fuzz chaos prove tools/bench,$(if $(call programs,$(k)),$(eval $(call kind_rule,$(k)))))
# lets the k-th of these calls fail
$(BUILD)/tests/unit/session_trace_source: TEST_LDFLAGS = -Wl,--wrap=state_event
$(BUILD)/tests/unit/threads_fail: TEST_LDFLAGS = -Wl,--wrap=pthread_create,--wrap=calloc,--wrap=realloc
# these search millions of states
$(BUILD)/tests/prove/%.o: TEST_CFLAGS += -O2
# libFuzzer has a main of its own
ifeq ($(SAN),fuzz)
$(TESTS_fuzz): TEST_LDFLAGS = -fsanitize=fuzzer
$(TESTS_fuzz): HELPERS_LEFT_OUT = $(BUILD)/tests/fuzz/lib_replay.o
endif

.PHONY: programs test unit transcripts examples memory tty lint chaos prove golden fuzz
programs: all $(filter $(BUILD)/%,$(TESTS)) ## the program and the tests' programs, not run
# With exec, for make passes a signal on to no one but its own child.
test: $(if $(filter web,$(KINDS)),web browser)  $(if $(filter-out unit,$(KINDS)),all)  $(filter $(BUILD)/%,$(TESTS)) ## every test; KINDS='unit tty', ONLY=part-of-name; WERROR=0 lets warnings pass
	@$(if $(filter %/python_types_and_style.sh,$(TESTS)),! command -v micromamba > /dev/null || .ci/linters || :)
	@BUILD='$(BUILD)' CC='$(CC)' SAN='$(SAN)' RINGLEADER='$(PROGRAM)' exec tests/run $(TESTS:$(BUILD)/%=%)
unit: ## one kind: unit, transcripts, examples, memory, tty, lint, prove (all of it) or chaos (under ThreadSanitizer)
chaos: export SAN = tsan
prove: export ALL = 1
prove: export TEST_TIMEOUT = 3600
unit transcripts examples memory tty lint chaos prove:
	@$(MAKE) --no-print-directory test KINDS=$@
golden: ## write transcripts and outputs in README.md and the manual anew (then read the diff)
	@GOLDEN_UPDATE=1 $(MAKE) --no-print-directory test KINDS='transcripts examples unit prove'
fuzz: ## libFuzzer (clang) looks for inputs that crash, FUZZ_SECONDS=20 for each target
	@$(MAKE) --no-print-directory CC=clang SAN=fuzz fuzz-search
.PHONY: fuzz-search $(TESTS_fuzz:%=%.search)
fuzz-search: $(TESTS_fuzz:%=%.search)
$(TESTS_fuzz:%=%.search): %.search: %
	@mkdir -p $<.found
	$(call say,FUZZ,$(notdir $<))$< -max_total_time=$(FUZZ_SECONDS) -seed=$(FUZZ_SEED) -timeout=10 -rss_limit_mb=2048 \
	    -artifact_prefix=$<-crash- $(addprefix -dict=,$(wildcard tests/fuzz/$(notdir $<).dict)) \
	    $<.found tests/fuzz/corpus/$(notdir $<) > $<.log 2>&1 || { tail -n 40 $<.log; exit 1; }

# ---- tools for people, each in its own folder -----------------------------------
.PHONY: bench pictures mutate systems measure libraries claims outages
outages: all ## holds `explain` against random faults on real systems; ARGS='--systems etcd redis'
	@RINGLEADER='$(PROGRAM)' tests/logs/truth.py --record build/outages $(ARGS)
claims: all ## no false sentence in thousands of random runs; ARGS='--only story built-in:7'
	@RINGLEADER='$(PROGRAM)' tests/claims/check.py --scale 200 --jobs "$$(getconf _NPROCESSORS_ONLN)" $(ARGS)
bench: $(call programs,tools/bench) ## measure speed; ARGS=earlier only beside an earlier build
pictures: ## those of README.md
mutate: ## does any test notice a changed rule; ARGS=quick for a sample
systems: ## every real system and store that is installed is tried once; ARGS='NAME...'
measure: ## surveys each installed real system, for the manual's tables; ARGS='NAME... -- OPTION...'
libraries: ## how six lock libraries bear each fault: the manual's table; ARGS='NAME...'
bench pictures mutate systems measure libraries: all
	@BUILD='$(BUILD)' CC='$(CC)' SAN='$(SAN)' RINGLEADER='$(PROGRAM)' tests/tools/$@/run $(ARGS)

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
C_FILES = $(filter-out src/web/libc/%,$(shell find src include -name '*.[ch]')) $(wildcard tests/*/*.[ch] tests/tools/*/*.[ch])
format: ## clang-format, in place
	@CLANG_FORMAT='$(CLANG_FORMAT)' .ci/format $(C_FILES)
format-check: ## clang-format, complaining only
	@CLANG_FORMAT='$(CLANG_FORMAT)' .ci/format --check $(C_FILES)
