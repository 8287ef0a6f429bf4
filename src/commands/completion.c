/* Completions: a shell passes on the line as far as the cursor, and the answer comes from the same
 * tables as everything else. */
#include <string.h>

#include "commands.h"

struct line {
    int command;
    bool first;        /* no command is named yet, and this may be one */
    int program;       /* so many words are complete behind `--`; -1: there is none */
    char before[100];  /* the word before */
    const char *begun; /* what is there of the last */
};

static void offer(const struct line *self, const char *before, const char *word, const char *help) {
    char whole[400];
    snprintf(whole, sizeof whole, "%s%s", before, word);
    if (!text_starts(whole, self->begun)) return;
    print(stdout, help[0] != '\0' ? "%s\t%s\n" : "%s\n", whole, help);
}

static void offer_builtins(const struct line *self, const struct builtin *rows, int count) {
    for (int i = 0; i < count; i++) offer(self, "", rows[i].name, rows[i].title);
}

static void offer_commands(const struct line *self) {
    for (int i = 0; i < APP_COMMAND_COUNT; i++) {
        offer(self, "", command_rows[i].name, command_rows[i].help);
    }
}

/* ---- values of options ---- */

/* The option that is `word`, or that stands before its =, and takes a value; or OPTION_COUNT. */
static int option_before(const char *word, int command) {
    char name[40];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
    for (int i = 0; name[0] == '-' && i < OPTION_COUNT; i++) {
        const struct option_row *row = &option_rows[i];
        const char letter[] = { '-', row->letter, '\0' };
        if (!option_belongs(i, command) || row->argument[0] == '\0') continue;
        if (row->letter != '\0' && strcmp(name, letter) == 0) return i;
        if (name[1] == '-' && strcmp(name + 2, row->name) == 0) return i;
    }
    return OPTION_COUNT;
}

/* `quorum=majority,lea`, and before that perhaps `--with=` */
static void offer_settings(const struct line *self, const char *before) {
    struct candidates found = { .count = 0 };
    const char *begun = self->begun + strlen(before);
    char whole[300];
    settings_complete(begun, strlen(begun), &found);
    snprintf(whole, sizeof whole, "%s%.*s", before, (int)found.start, begun);
    for (int i = 0; i < found.count; i++) offer(self, whole, found.word[i], "");
}

static enum completion offer_values(const struct line *self, const char *before, int option) {
    const char *words[OPTION_WORDS_MAX], *argument = option_rows[option].argument;
    const int count = option_words(option, self->command, words);
    for (int i = 0; i < count; i++) offer(self, before, words[i], "");
    if (strcmp(argument, "SETTINGS") == 0) offer_settings(self, before);
    const bool file = strcmp(argument, "FILE") == 0 || strcmp(argument, "DIR") == 0;
    return file ? COMPLETION_FILES : COMPLETION_ALL;
}

/* ---- everything else ---- */

static enum completion offer_program(const struct line *self) {
    if (self->program > 0) return COMPLETION_FILES;
    offer_builtins(self, gallery, gallery_count - GALLERY_HIDDEN);
    offer_builtins(self, systems, system_count);
    return self->begun[0] != '\0' ? COMPLETION_COMMANDS : COMPLETION_FILES;
}

static enum completion offer_operands(const struct line *self) {
    const char *lists[40], *syntax = command_rows[self->command].syntax;
    if (self->first) offer_commands(self);
    if (self->first && self->begun[0] == '\0') return COMPLETION_ALL; /* there are so many */
    if (self->command == APP_HELP) {
        offer_builtins(self, manual_pages, manual_page_count);
        offer_commands(self);
    }
    const int count = self->command == APP_LIST ? list_names(lists, 40) : 0;
    for (int i = 0; i < count; i++) offer(self, "", lists[i], "");
    if (strstr(syntax, "SCENARIO") != NULL) offer_builtins(self, builtins, builtin_count);
    if (self->command == APP_TUI) offer(self, "", COURSE_WORD, "the next lesson of the course");
    const bool file = strstr(syntax, "SCENARIO") != NULL || strstr(syntax, "TRACE") != NULL ||
                      strstr(syntax, "FILE") != NULL || strstr(syntax, "LOG") != NULL;
    return file ? COMPLETION_FILES : COMPLETION_ALL;
}

static enum completion offer_options(const struct line *self) {
    for (int i = 0; i < OPTION_COUNT; i++) {
        if (!option_belongs(i, self->command)) continue;
        offer(self, "--", option_rows[i].name, option_rows[i].help);
    }
    return COMPLETION_ALL;
}

static void read_line(struct line *self, char *rest) {
    int count = 0;
    for (char *word; (word = strsep(&rest, " ")) != NULL;) {
        if (*word == '\0' && rest != NULL) continue; /* two blanks */
        text_copy(self->before, sizeof self->before, self->begun);
        self->begun = word;
        for (int i = 0; count == 1 && rest != NULL && i < APP_COMMAND_COUNT; i++) {
            if (strcmp(word, command_rows[i].name) == 0) self->command = i;
        }
        if (self->program >= 0) self->program++;
        else if (strcmp(self->before, "--") == 0) self->program = 0;
        count++;
    }
    self->first = count == 2;
    if (((ON_PROGRAMS | ON_GRADE) >> self->command & 1) == 0) self->program = -1;
}

enum completion completion_answer(const char *line) {
    char buffer[4096], before[100] = "";
    struct line self = { .command = APP_TUI, .program = -1, .begun = "" };
    text_copy(buffer, sizeof buffer, line);
    read_line(&self, buffer);
    if (self.program >= 0) return offer_program(&self);
    int option = option_before(self.before, self.command);
    if (option == OPTION_COUNT && strchr(self.begun, '=') != NULL) {
        option = option_before(self.begun, self.command);
        snprintf(before, sizeof before, "%.*s=", (int)strcspn(self.begun, "="), self.begun);
    }
    if (option != OPTION_COUNT) return offer_values(&self, before, option);
    return self.begun[0] == '-' ? offer_options(&self) : offer_operands(&self);
}

/* ---- what shells run; the exit code is enum completion ---- */

/* macOS has a bash without compopt. */
void completion_bash(struct manual *self) {
    print(self->out,
          "_ringleader() {\n"
          "    local IFS=$'\\n' line=${COMP_LINE:0:COMP_POINT} found word kinds\n"
          "    local before=${line##* }\n"
          "    before=${before%%\"$2\"} # of --option=value bash completes what is behind the =\n"
          "    found=$(COMP_LINE=$line \"$1\")\n"
          "    case $? in 1) kinds=-f ;; 2) kinds=-cf ;; esac\n"
          "    COMPREPLY=()\n"
          "    if [ -n \"$kinds\" ]; then\n"
          "        compopt -o filenames 2> /dev/null\n"
          "        COMPREPLY=($(compgen $kinds -- \"$2\"))\n"
          "    fi\n"
          "    while IFS=$'\\t' read -r word _; do\n"
          "        [ -z \"$word\" ] || COMPREPLY+=(\"${word#\"$before\"}\")\n"
          "    done <<< \"$found\"\n"
          "}\n"
          "complete -F _ringleader ringleader\n");
}

void completion_fish(struct manual *self) {
    print(self->out, "function __ringleader\n"
                     "    set -l words (commandline -opc)\n"
                     "    COMP_LINE=(commandline -cp) $words[1]\n"
                     "    switch $status\n"
                     "        case 1\n"
                     "            __fish_complete_path (commandline -ct)\n"
                     "        case 2\n"
                     "            __fish_complete_command\n"
                     "            __fish_complete_path (commandline -ct)\n"
                     "    end\n"
                     "end\n"
                     "complete -c ringleader -f -a '(__ringleader)'\n");
}

/* A function that zsh finds by its file's name; or a file that is read, and names it. */
void completion_zsh(struct manual *self) {
    print(self->out,
          "#compdef ringleader\n"
          "_ringleader() {\n"
          "    local -a found\n"
          "    local others\n"
          "    found=(${(f)\"$(COMP_LINE=\"${words[1,CURRENT-1]} $PREFIX\" $words[1])\"})\n"
          "    others=$?\n"
          "    found=(${${found//:/\\\\:}/$'\\t'/:})\n"
          "    _describe ringleader found\n"
          "    (( others != 2 )) || _command_names -e\n"
          "    (( others == 0 )) || _files\n"
          "}\n"
          "if [[ $funcstack[1] = _ringleader ]]; then _ringleader; else compdef _ringleader "
          "ringleader; fi\n");
}
