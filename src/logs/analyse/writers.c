/* As a rule a writer is known by its label: the name of its file, or the host before its lines.
 * But people paste the lines of several nodes into one file.  These are told apart by the names
 * with which lines are signed ({me}), and else by where one excerpt ends and the next begins. */
#include "logs/analyse/writers.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "logs/analyse/name.h"
#include "logs/read/string_pool.h"
#include "logs/read/words.h"

enum { OWN_NAMES_MAX = 8 };

/* The entries of one log between two places where its stamps run backwards. */
struct piece {
    struct log_entry *first, *end;
    const char *label;
    bool may_be_mixed; /* its writer may change from line to line */
};

struct log_writer {
    const char *label;
    const struct log_entry *latest;
    const struct log_entry *namings[OWN_NAMES_MAX]; /* the latest line with each of its names */
    int name_count;
};

/* Until the end, the `node` of an entry is an index into `writers`. */
struct sorter {
    struct analysis *analysis;
    struct log_writer writers[LOG_NODES_MAX];
    uint8_t count;
};

static const char *own_name_in(const struct log_entry *entry) {
    return entry->fact->names.me;
}

static uint8_t add_writer(struct sorter *self, const char *label, const struct log_entry *entry) {
    if (self->count == LOG_NODES_MAX) {
        self->analysis->has_too_many_nodes = true;
        return 0;
    }

    self->writers[self->count] = (struct log_writer){ .label = label, .latest = entry };
    return self->count++;
}

/* ---- own names ------------------------------------------------------------------------------- */

/* Returns the index of this name among a writer's namings, or their count. */
static int find_own_name(const struct log_writer *writer, const char *name) {
    int at = 0;
    while (at < writer->name_count && own_name_in(writer->namings[at]) != name)
        at++;
    return at;
}

/* The writer with this label that has signed with this name, or NOBODY. */
static uint8_t find_by_own_name(const struct sorter *self, const char *label, const char *name) {
    for (uint8_t i = 0; i < self->count; i++) {
        const struct log_writer *writer = &self->writers[i];
        if (writer->label == label && find_own_name(writer, name) < writer->name_count)
            return i;
    }

    return NOBODY;
}

/* Can one process not have signed both?  It may have another name in each election. */
static bool contradict(const struct log_entry *a, const struct log_entry *b) {
    const char *one = own_name_in(a), *other = own_name_in(b);
    if (a->by_sentinel != b->by_sentinel || name_kind_of(one) != name_kind_of(other) ||
        name_is_variant(one, other) || fact_names_differ(a->group, b->group))
        return false;

    const bool both_act = !rule_only_declares(a->fact->rule) && !rule_only_declares(b->fact->rule);
    return both_act || a->fact->rule == b->fact->rule || name_is_of_series(one, other);
}

/* Has the writer of `old` come back with a new id or address?  Then it has started in between, and
 * does not use the old one again. */
static bool is_renamed(const struct piece *piece, const struct log_entry *old,
                       const struct log_entry *entry) {
    const enum name_kind kind = name_kind_of(own_name_in(entry));
    if (kind != NAME_ID && kind != NAME_ADDRESS)
        return false;

    bool has_started = false;
    for (const struct log_entry *other = piece->first; other < piece->end; other++) {
        if (other > entry && own_name_in(other) == own_name_in(old))
            return false;
        has_started |= entry_means(other, MEANS(START)) && other->at_us > old->at_us &&
                       other->at_us <= entry->at_us + ONE_EVENT_US;
    }

    return has_started;
}

/* Returns who has signed a line that follows one of the writer `current`. */
static uint8_t writer_of(struct sorter *self, const struct piece *piece,
                         const struct log_entry *entry, uint8_t current) {
    const uint8_t known = find_by_own_name(self, piece->label, own_name_in(entry));
    const struct log_writer *writer = &self->writers[current];
    if (known != NOBODY)
        return known;
    if (writer->name_count == OWN_NAMES_MAX)
        return current;

    for (int i = 0; i < writer->name_count; i++) {
        const struct log_entry *old = writer->namings[i];
        if (contradict(old, entry) && !is_renamed(piece, old, entry))
            return add_writer(self, piece->label, entry);
    }

    return current;
}

static void note_own_name(struct log_writer *writer, const struct log_entry *entry) {
    const int at = find_own_name(writer, own_name_in(entry));
    if (at == OWN_NAMES_MAX)
        return;

    writer->namings[at] = entry;
    writer->name_count += at == writer->name_count;
}

/* ---- whose piece it is ----------------------------------------------------------------------- */

static bool has_start(const struct piece *piece) {
    for (const struct log_entry *entry = piece->first; entry < piece->end; entry++) {
        if (entry_means(entry, MEANS(START)))
            return true;
    }

    return false;
}

/* Can a piece go on from the `latest` entry of a writer with the same label? */
static bool continues(const struct facts *facts, const struct log_entry *latest,
                      const struct piece *piece) {
    enum { CONTAINER_PID_MAX = 300 }; /* two containers may both have these */
    const struct log_entry *first = piece->first;
    const struct log *log = first->log, *earlier = latest->log;
    if (!log->is_paste || earlier->path != log->path)
        return true;

    /* One host is one node, unless an excerpt shows it running several servers. */
    const bool are_two_servers = log->pid != earlier->pid && !first->by_sentinel &&
                                 !latest->by_sentinel && facts->lines <= EXCERPT_LINES_MAX;
    if (log->source[0] != '\0' && log->source == earlier->source && !are_two_servers)
        return true;

    /* Another process is the same node's only if it starts after the other has ended. */
    if (log->pid != 0 && earlier->pid != 0 && first->by_sentinel != latest->by_sentinel)
        return false;
    if (log->pid != 0 && earlier->pid != 0 && log->pid != earlier->pid)
        return has_start(piece) && first->at_us >= latest->at_us;
    if (log->pid > CONTAINER_PID_MAX)
        return true;

    return log->excerpt == earlier->excerpt && (log != earlier || facts->lines > PASTE_LINES_MAX);
}

static uint8_t first_writer(struct sorter *self, const struct piece *piece) {
    const struct log_entry *entry = piece->first;
    while (entry < piece->end && !name_is_specific(own_name_in(entry)))
        entry++;

    uint8_t found =
        entry < piece->end ? find_by_own_name(self, piece->label, own_name_in(entry)) : NOBODY;
    for (uint8_t i = self->count; found == NOBODY && i-- > 0;) {
        const struct log_writer *writer = &self->writers[i];
        if (writer->label == piece->label &&
            continues(self->analysis->facts, writer->latest, piece))
            found = i;
    }

    return found != NOBODY ? found : add_writer(self, piece->label, piece->first);
}

/* Two entries are signed by different writers.  Returns the first after `from` that is the second
 * writer's: where the time goes back, or else after the longest pause. */
static struct log_entry *find_change(struct log_entry *from, struct log_entry *to) {
    struct log_entry *change = to;
    int64_t longest_us = TIME_PAST;
    for (struct log_entry *entry = from + 1; entry <= to; entry++) {
        const int64_t pause_us = entry->at_us - entry[-1].at_us;
        if (pause_us + entry_grain_us(entry) < 0)
            return entry;
        if (pause_us >= longest_us && !entry_same_line(entry, entry - 1)) {
            longest_us = pause_us;
            change = entry;
        }
    }

    return change;
}

static void sort_piece(struct sorter *self, const struct piece *piece) {
    uint8_t writer = first_writer(self, piece);
    struct log_entry *last_signed = NULL;
    for (struct log_entry *entry = piece->first; entry < piece->end; entry++) {
        entry->node = writer;
        if (!name_is_specific(own_name_in(entry)) || self->analysis->has_too_many_nodes)
            continue;

        if (piece->may_be_mixed)
            writer = writer_of(self, piece, entry, writer);
        if (writer != entry->node) {
            struct log_entry *own =
                last_signed != NULL ? find_change(last_signed, entry) : piece->first;
            for (; own <= entry; own++)
                own->node = writer;
        }

        note_own_name(&self->writers[writer], entry);
        last_signed = entry;
    }

    self->writers[writer].latest = piece->end - 1;
}

/* All of a piece is a Sentinel's if some line is, and no other line states a role. */
static void mark_sentinels(const struct piece *piece) {
    bool has_sentinel = false, has_role = false;
    for (const struct log_entry *entry = piece->first; entry < piece->end; entry++) {
        if (entry_means(entry, MEANS(SENTINEL)))
            has_sentinel = true;
        else
            has_role |= entry_means(entry, MEANS_ROLE);
    }

    for (struct log_entry *entry = piece->first; entry < piece->end; entry++)
        entry->by_sentinel = entry_means(entry, MEANS(SENTINEL)) || (has_sentinel && !has_role);
}

/* In a pipe, or in a file with several hosts, the label is the host. */
static const char *label_of(const struct facts *facts, const struct log *log) {
    for (size_t i = 0; i < facts->log_count && log->source[0] != '\0'; i++) {
        const struct log *other = &facts->logs[i];
        if (text_equal(log->path, "stdin") ||
            (other->path == log->path && fact_names_differ(other->source, log->source)))
            return log->source;
    }

    return log->stem;
}

/* Do all lines of nodes have the same file and host? */
static bool has_one_origin(const struct analysis *analysis) {
    const struct log *first = NULL;
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (entry->node == NOBODY)
            continue;
        if (first == NULL)
            first = entry->log;
        if (entry->log->path != first->path || entry->log->source != first->source)
            return false;
    }

    return true;
}

static void sort_pieces(struct sorter *self) {
    struct analysis *analysis = self->analysis;
    const bool is_alone = has_one_origin(analysis);
    const struct log_entry *const end = analysis->entries.data + analysis->entries.count;
    for (struct piece piece = { .end = analysis->entries.data }; piece.end < end;) {
        piece.first = piece.end;
        const struct log *log = piece.first->log;
        while (piece.end < end && piece.end->log == log &&
               piece.end->fact->steps_back == piece.first->fact->steps_back)
            piece.end++;
        if (piece.first->node == NOBODY)
            continue;

        piece.label = label_of(analysis->facts, log);
        piece.may_be_mixed = is_alone || (log->is_paste && piece.label == log->stem);
        mark_sentinels(&piece);
        sort_piece(self, &piece);
    }
}

/* ---- from writers to nodes ------------------------------------------------------------------- */

/* The most readable name that a writer's lines give it alone, or NULL. */
static const char *name_in_lines(const struct sorter *self, const struct log_writer *writer) {
    const char *best = NULL;
    for (int i = 0; i < writer->name_count; i++) {
        const char *name = own_name_in(writer->namings[i]);
        if (!writer->namings[i]->by_sentinel &&
            (best == NULL || name_kind_of(name) > name_kind_of(best)))
            best = name;
    }

    const char *host = writer->latest->log->source;
    if (word_is_generic(slice_of(host), self->analysis->facts->programs) ||
        text_equal(host, "localhost"))
        return best;
    for (uint8_t i = 0; i < self->count; i++) {
        if (&self->writers[i] != writer && self->writers[i].latest->log->source == host)
            return best;
    }

    return best == NULL || word_is_numbered(slice_of(host)) ? host : best;
}

/* A node is called by its label, unless that would fit any node or is shared. */
static struct log_node node_of(struct sorter *self, const struct log_writer *writer) {
    int sharing = 0, place = 0;
    for (const struct log_writer *other = self->writers; other < self->writers + self->count;
         other++) {
        sharing += other->label == writer->label;
        if (other == writer)
            place = sharing;
    }

    const struct log *log = writer->latest->log;
    if (sharing == 1 && (!log->is_paste || writer->label != log->stem))
        return (struct log_node){ .name = writer->label, .has_log = true };

    const char *name = name_in_lines(self, writer);
    struct log_node node = { .name = name, .has_log = true, .is_anonymous = name == NULL };
    if (name != NULL)
        return node;

    if (sharing > 1)
        node.name =
            pool_name(&self->analysis->names, slice_of(text_temp("%s#%d", writer->label, place)));
    else if (self->count == 1 && word_fits_any_log(slice_of(writer->label)))
        node.name = NAMELESS_NODE;
    else
        node.name = writer->label;
    return node;
}

/* Writers of the same name become one node.  Returns false if memory runs out. */
static bool make_nodes(struct sorter *self) {
    struct analysis *analysis = self->analysis;
    uint8_t nodes[LOG_NODES_MAX] = { 0 };
    for (uint8_t i = 0; i < self->count; i++) {
        const struct log_node node = node_of(self, &self->writers[i]);
        if (node.name == NULL)
            return false;

        while (nodes[i] < analysis->node_count &&
               !text_equal(analysis->nodes[nodes[i]].name, node.name))
            nodes[i]++;
        if (nodes[i] == analysis->node_count)
            analysis->nodes[analysis->node_count++] = node;
    }

    LIST_EACH (struct log_entry, entry, &analysis->entries) {
        if (entry->node != NOBODY)
            entry->node = nodes[entry->node];
    }

    return true;
}

/* ---- lines that come twice ------------------------------------------------------------------- */

static int compare_content(const struct log_entry *a, const struct log_entry *b) {
    if (a->node != b->node)
        return compare(a->node, b->node);
    if (a->at_us != b->at_us)
        return compare(a->at_us, b->at_us);
    return strcmp(a->fact->line.text, b->fact->line.text);
}

static int by_content(const void *left, const void *right) {
    const struct log_entry *a = *(struct log_entry *const *)left,
                           *b = *(struct log_entry *const *)right;
    const int order = compare_content(a, b);
    return order != 0 ? order : compare(a - b, 0);
}

/* Returns false if memory runs out. */
static bool drop_copies(struct analysis *analysis) {
    const size_t count = analysis->entries.count;
    struct log_entry **sorted = malloc(count * sizeof(struct log_entry *));
    if (sorted == NULL)
        return false;

    for (size_t i = 0; i < count; i++)
        sorted[i] = &analysis->entries.data[i];
    qsort(sorted, count, sizeof(struct log_entry *), by_content);

    for (size_t i = 1, first = 0; i < count; i++) {
        const struct log_entry *original = sorted[first];
        struct log_entry *entry = sorted[i];
        if (entry->node == NOBODY || compare_content(original, entry) != 0)
            first = i;
        else if (entry->log != original->log ||
                 entry->fact->steps_back != original->fact->steps_back)
            entry->fact = NULL;
    }

    free(sorted);
    analysis->entries.count = 0;
    for (size_t i = 0; i < count; i++) {
        if (analysis->entries.data[i].fact != NULL)
            analysis->entries.data[analysis->entries.count++] = analysis->entries.data[i];
    }

    return true;
}

void writers_find(struct analysis *analysis) {
    struct sorter self = { .analysis = analysis };
    sort_pieces(&self);
    analysis->lacks_memory |= !make_nodes(&self) || !drop_copies(analysis);
}
