# Builds the web page: the same sources as WebAssembly, in one HTML file.  Included by the Makefile.

WEB := build/web
WEB_CC ?= $(shell .ci/compiler clang)
# The page is the dashboard-only program, with these objects replaced by src/web.
WEB_MAIN_REPLACES := cli/main.o cli/start.o cli/pager.o cli/cmd_do.o
WEB_DISPLAY_REPLACES := $(patsubst %,tui/terminal/%.o,display keyboard output_queue signal_pipe terminfo tty)
WEB_SYSTEM_REPLACES := runtime/threads/sys.o runtime/session/control_socket.o
WEB_PROGRAMS_REPLACES := runtime/program/launcher.o runtime/program/pool.o runtime/program/process.o runtime/program/procfs.o \
    runtime/session/programs.o runtime/io/example_programs.table.o
WEB_REPLACED := $(WEB_MAIN_REPLACES) $(WEB_DISPLAY_REPLACES) $(WEB_SYSTEM_REPLACES) $(WEB_PROGRAMS_REPLACES)
WEB_OBJECTS := $(filter-out $(addprefix %/,$(WEB_REPLACED)),$(DASHBOARD_OBJECTS:$(BUILD)/%=$(WEB)/%)) \
    $(patsubst src/%.c,$(WEB)/%.o,$(wildcard src/web/*.c))
# Clang deprecates this name of the target, but Debian 12's wasi-libc has no other.
WEB_TARGET := --target=wasm32-wasi -Wno-deprecated -Oz
WEB_CFLAGS := $(WEB_TARGET) $(STD_CFLAGS) $(WARN) -D_GNU_SOURCE -D_WASI_EMULATED_GETPID $(HEADERS) \
    -isystem src/web/libc -include missing.h $(REQUIRED_CFLAGS)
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
	$(call progress,PAGE,$@)SOURCE='$(SOURCE)' src/web/browser/pack.py $< > $@
# Asyncify lets the frame loop wait without blocking its thread: see src/web/web_imports.h.  wasm-opt accepts only the
# instructions that the section target_features lists.
$(WEB)/ringleader.wasm: $(WEB_OBJECTS)
	$(call progress,LINK,$@)$(WEB_CC) $(filter-out -Oz,$(WEB_TARGET)) -o $@.linked $^ -lwasi-emulated-getpid \
	    -Wl,--gc-sections,--strip-all,--keep-section=target_features,--stack-first,-z,stack-size=2097152 && \
	wasm-opt -Oz --asyncify --pass-arg=asyncify-imports@page.wait --pass-arg=asyncify-ignore-indirect \
	    -Oz -o $@ $@.linked
$(WEB)/%.o: src/%.c
	@mkdir -p $(@D)
	$(call progress,WASM,$<)$(web_compile) $(EXTRA_CFLAGS)
$(WEB)/web/web_main.o: EXTRA_CFLAGS = $(VERSION_CFLAGS)
$(WEB)/web/web_main.o: $(WEB)/version.list
$(WEB)/source.list: FORCE
	@$(call write_if_changed,$(SOURCE))
$(WEB)/version.list: FORCE
	@$(call write_if_changed,$(VERSION_CFLAGS))

$(WEB)/%.table.o: $(BUILD)/%.table.c
	@mkdir -p $(@D)
	$(call progress,WASM,$<)$(web_compile) --embed-dir=.
-include $(wildcard $(WEB_OBJECTS:.o=.d))
