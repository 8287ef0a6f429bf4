# The page: the same sources as WebAssembly, in one HTML file.  The Makefile includes this.

WEB := build/web
WEB_CC ?= clang
# A page has no threads, processes, terminal or log files: see src/web/web_system.c.
WEB_LEFT_OUT := bench/% systems/% logs/% report/% threads/% tui/terminal/% cli/% \
    $(addprefix program/,launcher.c process.c live.c own_time.c pool.c) \
    $(addprefix run/,precompile.c programs.c systems.c machine_probe.c)
WEB_KEPT := threads/buffer.c threads/pacer.c tui/terminal/codes.c systems/adapters.c report/junit.c report/told_story.c \
    $(addprefix cli/,cmd_tui.c cmd_run.c \
    narrator.c option_help.c option_row.c options.c outcome.c parse.c outcome_print.c \
    scenario_job.c seed_series.c subcommands.c)
WEB_SOURCES := $(sort $(WEB_KEPT:%=src/%) \
    $(filter-out $(addprefix src/,$(WEB_LEFT_OUT)),$(wildcard src/*/*.c src/*/*/*.c)))
WEB_OBJECTS := $(WEB_SOURCES:src/%.c=$(WEB)/%.o) $(WEB)/io/builtins.table.o $(WEB)/tui/dashboard_help.table.o
WEB_TARGET := --target=wasm32-wasi -Oz
WEB_CFLAGS := $(WEB_TARGET) $(STD_CFLAGS) $(WARN) -D_GNU_SOURCE -D_WASI_EMULATED_GETPID $(HEADERS) \
    -isystem src/web/libc -include missing.h
web_compile = $(WEB_CC) $(WEB_CFLAGS) $(if $(filter-out 0,$(WERROR)),-Werror) -MD -MP -c -o $@ $<

.PHONY: web web-page browser
browser: | web
	@.ci/deps browser

web: ## build/web/ringleader.html: the dashboard as a page for any browser; SOURCE=https://... links to these files
	@.ci/deps web
	@$(MAKE) --no-print-directory web-page
web-page: $(WEB)/ringleader.html
	@:
$(WEB)/ringleader.html: $(WEB)/ringleader.wasm $(wildcard src/web/browser/*) $(WEB)/source.list
	$(call say,PAGE,$@)SOURCE='$(SOURCE)' src/web/browser/pack.py $< > $@
# Asyncify lets the frame loop wait without blocking its thread: see src/web/page.h.
$(WEB)/ringleader.wasm: $(WEB_OBJECTS)
	$(call say,LINK,$@)$(WEB_CC) $(filter-out -Oz,$(WEB_TARGET)) -o $@.linked $^ \
	    -Wl,--gc-sections,--strip-all,--stack-first,-z,stack-size=2097152 && \
	wasm-opt -Oz --asyncify --pass-arg=asyncify-imports@page.wait --pass-arg=asyncify-ignore-indirect \
	    -Oz -o $@ $@.linked
$(WEB)/%.o: src/%.c
	@mkdir -p $(@D)
	$(call say,WASM,$<)$(web_compile) $(EXTRA_CFLAGS)
$(WEB)/web/web_main.o: EXTRA_CFLAGS = $(VERSION_CFLAGS)
$(WEB)/web/web_main.o: $(WEB)/version.list
$(WEB)/source.list: always
	@$(call note,$(SOURCE))
$(WEB)/version.list: always
	@$(call note,$(VERSION_CFLAGS))

$(WEB)/%.table.o: $(BUILD)/%.table.c
	@mkdir -p $(@D)
	$(call say,WASM,$<)$(web_compile)
-include $(wildcard $(WEB_OBJECTS:.o=.d))
