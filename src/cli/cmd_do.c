/* The `do` command: executes statements in a running cluster. */
#include <stdio.h>
#include <string.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/one_liner.h"
#include "core/trace/command.h"
#include "runtime/io/print.h"
#include "runtime/session/control_socket.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/sys.h"

static const struct option_row do_options[] = {
    { "note", "TEXT", "first add this note to the trace, whatever it contains",
      .type = TAKES_TEXT },
    RUN_OPTION,
    { "format", "FORMAT", NULL, TAKES_CHOICE, .choices = WORD_LIST("text", "json"),
      .default_value = "text" },
    {},
};

struct reply_text {
    char data[512];
};

/* Returns `value` if it is a string, and otherwise "-". */
static struct reply_text string_of(const char *value) {
    struct reply_text decoded = { "-" };
    if (value != NULL && json_type_of(value) == JSON_STRING) {
        struct text text = text_init(decoded.data, sizeof decoded.data);
        json_decode_string(value, &text);
    }

    return decoded;
}

/* Returns a cursor for json_next() over the reply's list of this name. */
static const char *list_of(const char *reply, const char *name) {
    const char *list = json_find(reply, name);
    return list != NULL && json_type_of(list) == JSON_ARRAY ? list : "[]";
}

static void print_commands(const char *reply) {
    struct json_member command;
    for (const char *cursor = list_of(reply, "commands"); json_next(&cursor, &command);)
        print(stdout, "%s\n", string_of(command.value).data);
}

static void print_nodes(const char *reply) {
    struct json_member node;
    for (const char *cursor = list_of(reply, "nodes"); json_next(&cursor, &node);) {
        if (json_type_of(node.value) == JSON_OBJECT)
            print(stdout, "%s  %-10s  %-6s  %s\n", string_of(json_find(node.value, "name")).data,
                  string_of(json_find(node.value, "address")).data,
                  string_of(json_find(node.value, "state")).data,
                  string_of(json_find(node.value, "role")).data);
    }
}

/* Appends the statement for --note, and a separator that suits the operands after it. */
static void append_note(const struct options *options, struct text *out) {
    const struct command note = command_note(NOTE_PLAIN, options_text(options, "note"));
    text_append(out, "note");
    reader_append_quoted(note.note, out);

    bool is_one_liner = true;
    for (int i = 0; i < options->operand_count; i++)
        is_one_liner &= one_liner_matches(options->operands[i], strlen(options->operands[i]));
    text_append_char(out, is_one_liner ? ';' : '\n');
}

static int do_main(const struct options *options) {
    struct control_call call;
    struct err_info info;
    char statements[CONTROL_REQUEST_BYTES_MAX + 1];
    struct text joined = text_init_exact(statements, sizeof statements);
    if (options_has(options, "note"))
        append_note(options, &joined);
    for (int i = 0; i < options->operand_count; i++) {
        text_append(&joined, i > 0 ? " " : "");
        text_append(&joined, options->operands[i]);
    }
    if (joined.truncated)
        return diagnostics_usage_error("do: the statements are longer than %d bytes",
                                       CONTROL_REQUEST_BYTES_MAX);

    const enum err err =
        control_socket_call((long)options_number(options, "run", 0), statements, &call, &info);
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    sys_close(&call.fd);
    if (options_is(options, "format", "json")) {
        print_lines(stdout, call.reply); /* its strings have no secrets, and stars are no number */
        print(stdout, "\n");
    } else if (statements[0] == '\0') {
        print_nodes(call.reply);
    } else {
        print_commands(call.reply);
    }

    int64_t code = EXIT_ENVIRONMENT;
    if (json_find(call.reply, "exit") != NULL)
        (void)json_parse_integer(json_find(call.reply, "exit"), 0, EXIT_ENVIRONMENT, &code);

    (void)fflush(stdout);
    if (code != EXIT_PASS)
        print(stderr, "ringleader: %s: %s\n", code == EXIT_VIOLATED ? "not met" : "do",
              string_of(json_find(call.reply, "error")).data);
    return (int)code;
}

const struct subcommand cmd_do = {
    .name = "do",
    .operands = "['STATEMENTS']",
    .operand_traits = OPERANDS_MANY,
    .summary = "inject a fault into a running cluster, or wait for it",
    .options = { do_options },
    .main = do_main,
};
