# The files that are built into the program; the Makefile includes this.
#
# $(call embed,DIR/NAME,FILES) generates the table NAME, which a header of src/DIR declares.  Its
# object is DIR/NAME.table.o, so it is built and linked only with that directory.  It also depends on
# the directories of its files, which change when a file is removed.  A third argument is an option of embed.sh.
define embed_rule
TABLES += $(1).table
$(BUILD)/$(1).table.c: .ci/embed.sh .ci/embed.mk $(2) $(sort $(dir $(2)))
	@mkdir -p $$(@D)
	$$(call progress,EMBED,$$@).ci/embed.sh $(3) $(notdir $(1)) $(2) > $$@
endef
embed = $(if $(wildcard src/$(dir $(1))),$(eval $(call embed_rule,$(1),$(wildcard $(2)),$(3))))

TABLES :=
PYTHON_FILES := $(addprefix src/adapters/,run.py ringleader/*.py ringleader/*.inc ringleader/*/*.py)
$(call embed,runtime/io/builtins,      $(addprefix assets/scenarios/,menu.txt *.ring))
$(call embed,runtime/io/example_programs, $(addprefix assets/nodes/,menu.txt *.py *.c))
$(call embed,runtime/io/manual_pages,  $(addprefix assets/manual/,menu.txt *.md))
$(call embed,runtime/io/help_texts,    assets/help/*.txt)
$(call embed,report/report_style,      src/report/report.css)
$(call embed,tui/dashboard_help,       assets/dashboard-help.txt)
$(call embed,systems/systems,          src/adapters/ringleader/systems/[a-z]*.py,--classes)
$(call embed,systems/sandbox_help,     assets/dashboard-help-systems.txt)
$(call embed,systems/stores,           src/adapters/ringleader/stores/[a-z]*.py,--classes)
$(call embed,systems/python_files,     $(PYTHON_FILES),--below=src/adapters)
$(call embed,systems/adapter_templates, assets/adapters/template.*,--below=assets/adapters)
$(call embed,systems/system_scenarios, assets/scenarios/systems/*.ring)
$(call embed,logs/log_rules,           src/adapters/logs/*.logs)

$(TABLES:%=$(BUILD)/%.o): %.o: %.c $(BUILD)/flags.list
	$(call progress,CC,$<)$(compile) $(ALL_CFLAGS) --embed-dir=.
