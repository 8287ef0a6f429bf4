/* Who wrote each line.
 *
 * As a rule a writer is known by its label: the name of its file, or the host before its lines. But
 * people paste the lines of several members into one file, interleaved or one excerpt behind
 * another.  These are told apart by their own names, those by which lines call their own
 * writer ({me}), and else by where the time goes back.  A line with such a name is signed. */
#include "logs/analyse/writers.h"

#include <stdlib.h>
#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/words.h"

enum {
    WRITERS_MAX = 200,
    WRITER_NONE = WRITERS_MAX,
    OWN_NAMES_MAX = 8, /* of one writer */
};

struct writer_of_lines {
    const char *label;
    const struct log *log;                      /* its latest */
    const struct entry *namings[OWN_NAMES_MAX]; /* the first line with each own name */
    int naming_count;
    const struct entry *last_signed;
    int weight; /* how much its lines say about who led */
};

/* Until the end, the `member` of an entry is an index into `writers`. */
struct sorter {
    const struct facts *facts;
    struct log_info *logs;
    struct writer_of_lines writers[WRITERS_MAX];
    uint8_t count;
};

const char *writers_label(const struct facts *facts, size_t index) {
    const struct log *log = &facts->logs[index];
    for (size_t i = 0; i < facts->log_count && log->source[0] != '\0'; i++) {
        const struct log *other = &facts->logs[i];

        /* In a pipe, or a file with several writers, it is the host or container before each line.
         * Case: Consul, Nomad or Vault, tests/logs/cases/nomad-4749. */
        if (text_equal(log->path, "stdin") ||
            (other->source[0] != '\0' && !text_equal(other->source, log->source) &&
             text_equal(other->path, log->path)))
            return log->source;
    }

    return log->stem;
}

static uint8_t add_writer(struct sorter *self, const char *label, const struct log *log) {
    if (self->count == WRITERS_MAX)
        return WRITER_NONE;
    self->writers[self->count] = (struct writer_of_lines){ .label = label, .log = log };
    return self->count++;
}

/* ---- own names ------------------------------------------------------------------------------- */

/* Does the line call its writer by a name that another member cannot have? */
static bool is_signed(const struct entry *entry) {
    const char *me = entry->fact->names->me;
    const bool is_wildcard = text_starts(me, "0.0.0.0") || text_starts(me, "[::]") || me[0] == ':';
    return me[0] != '\0' && !is_wildcard && me[0] != '/';
}

enum name_kind { NAME_NUMBER, NAME_ID, NAME_LOOPBACK, NAME_ADDRESS, NAME_HOST };

static enum name_kind kind_of(const char *name) {
    enum { ID_BYTES_MIN = 8 };
    if (strspn(name, "0123456789abcdef") >= ID_BYTES_MIN)
        return NAME_ID;
    if (*skip_digits(name) == '\0')
        return NAME_NUMBER;
    if (text_starts(name, "127.") || text_starts(name, "[::1]"))
        return NAME_LOOPBACK;
    return word_is_address((struct slice){ name, strcspn(name, ":") }) ? NAME_ADDRESS : NAME_HOST;
}

/* Are they two forms of one name: "db" and "db.example.org", or "db_" with two random ends? */
static bool are_variants(const char *a, const char *b) {
    enum { ID_BYTES_SHARED = 8 };
    size_t same = 0;
    while (a[same] != '\0' && a[same] == b[same])
        same++;

    const char *random = memrchr(a, '_', same);
    if (random != NULL && kind_of(random + 1) == NAME_ID)
        return true;
    if (kind_of(a) == NAME_ID)
        return same >= ID_BYTES_SHARED &&
               (strchr(a, '-') != NULL || a[same] == '\0' || b[same] == '\0');

    return strchr(".:", a[same]) != NULL && strchr(".:", b[same]) != NULL;
}

/* Do they differ only in their digits? */
static bool are_of_a_series(const char *a, const char *b) {
    for (; *(a = skip_digits(a)) == *(b = skip_digits(b)); a++, b++) {
        if (*a == '\0')
            return true;
    }
    return false;
}

/* Can one process not have written both?  It may have one name of each kind, such as an id and an
 * address, and another in each election. */
static bool contradict(const struct entry *one, const struct entry *other) {
    const struct fact *a = one->fact, *b = other->fact;
    if (one->watcher != other->watcher || are_variants(a->names->me, b->names->me) ||
        (a->names->group != b->names->group && a->names->group[0] != '\0' &&
         b->names->group[0] != '\0') ||
        kind_of(a->names->me) != kind_of(b->names->me))
        return false;

    const bool both_act = !rule_only_declares(a->rule) && !rule_only_declares(b->rule);
    return a->rule == b->rule || both_act || are_of_a_series(a->names->me, b->names->me);
}

/* The writer with this label that has signed with this name, or WRITER_NONE. */
static uint8_t find_by_own_name(const struct sorter *self, const char *label, const char *name) {
    for (uint8_t i = 0; i < self->count; i++) {
        const struct writer_of_lines *writer = &self->writers[i];
        for (int k = 0; k < writer->naming_count; k++) {
            if (writer->namings[k]->fact->names->me == name && text_equal(writer->label, label))
                return i;
        }
    }

    return WRITER_NONE;
}

/* Has a writer that signed `old` come back with the new id or address in `entry`?  It then has
 * started in between, and does not use the old one again. */
static bool is_renamed(const struct sorter *self, const struct entry *old,
                       const struct entry *entry) {
    enum { LINES_BEFORE_START_MAX = 30 };
    const struct log_info *info = &self->logs[entry->log - self->facts->logs];
    const enum name_kind kind = kind_of(entry->fact->names->me);
    if ((kind != NAME_ID && kind != NAME_ADDRESS) ||
        (entry->log->resumes && old->log != entry->log) || entry->at.to_us < old->at.from_us)
        return false;

    bool started = false;
    for (const struct entry *other = info->entries; other < info->entries + info->count; other++) {
        if (other->fact->names->me == old->fact->names->me && other->last_us > entry->at.to_us)
            return false;
        started |=
            entry_means(other, MEANS(START)) && other->at.from_us > old->at.from_us &&
            (other < entry || other->fact->line_no < entry->fact->line_no + LINES_BEFORE_START_MAX);
    }

    return started;
}

/* Returns who wrote a signed line after one of `current`.  Only if it `may_change` can that be
 * another writer. */
static uint8_t writer_of(struct sorter *self, const struct entry *entry, uint8_t current,
                         bool may_change) {
    struct writer_of_lines *writer = &self->writers[current];
    const uint8_t known = find_by_own_name(self, writer->label, entry->fact->names->me);
    if (known != WRITER_NONE)
        return may_change ? known : current;
    if (writer->naming_count == OWN_NAMES_MAX || self->count == WRITERS_MAX)
        return current;

    /* Compare with the last line that it signed, too: that may be of a kind that contradicts. */
    for (int i = 0; may_change && i <= writer->naming_count; i++) {
        const struct entry *old =
            i < writer->naming_count ? writer->namings[i] : writer->last_signed;
        if (old != NULL && contradict(old, entry) && !is_renamed(self, old, entry)) {
            current = add_writer(self, writer->label, entry->log);
            break;
        }
    }

    writer = &self->writers[current];
    writer->namings[writer->naming_count++] = entry;
    return current;
}

/* ---- whose excerpt it is --------------------------------------------------------------------- */

static int64_t end_us(const struct log *log) {
    return log->spans[log->span_count - 1].to_us;
}

/* Can a log go on from the latest of a writer with the same label, whatever it is signed with? */
static bool continues(const struct sorter *self, const struct writer_of_lines *writer,
                      const struct log *log) {
    enum { CONTAINER_PID_MAX = 300 }; /* two containers may both have these */
    const struct log *earlier = writer->log;
    const struct log_info *info = &self->logs[log - self->facts->logs];
    const struct log_info *before = &self->logs[earlier - self->facts->logs];
    if (!log->is_paste || !text_equal(earlier->path, log->path))
        return true;

    /* One host or container is one member, unless an excerpt shows it running several servers. */
    const bool are_two_servers = log->pid != earlier->pid && !info->watcher && !before->watcher &&
                                 self->facts->lines <= EXCERPT_LINES_MAX;
    if (log->source[0] != '\0' && text_equal(log->source, earlier->source) && !are_two_servers)
        return true;

    /* Another process is the same member's only if it starts after the other has ended. */
    if (log->pid != 0 && earlier->pid != 0 &&
        (log->pid != earlier->pid || info->watcher != before->watcher)) {
        bool starts = false;
        for (size_t i = 0; i < info->count; i++)
            starts |= entry_means(&info->entries[i], MEANS(START));
        return starts && info->watcher == before->watcher && log->spans->from_us >= end_us(earlier);
    }

    if (log->pid > CONTAINER_PID_MAX)
        return true;
    if (log->excerpt != earlier->excerpt)
        return false;

    /* Without a break, an unsigned rest that is wholly earlier is rather a clock that was set back.
     * Case: Patroni, tests/transcripts/logs_special.txt "A piped log whose clock is set back". */
    const bool is_set_back = writer->naming_count > 0 && end_us(log) < earlier->spans->from_us;
    return !log->resumes || log->echoes || is_set_back || self->facts->lines > PASTE_LINES_MAX;
}

/* Finds or adds the writer of the first lines of a log. */
static uint8_t first_writer(struct sorter *self, size_t index) {
    const struct log *log = &self->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    const char *label = writers_label(self->facts, index);

    /* A member that signs as before goes on, even where the stamps go back. */
    const struct entry *entry = info->entries, *end = entry + info->count;
    while (entry < end && !is_signed(entry))
        entry++;

    uint8_t found =
        entry < end ? find_by_own_name(self, label, entry->fact->names->me) : WRITER_NONE;
    for (uint8_t i = self->count; found == WRITER_NONE && i-- > 0;) {
        if (text_equal(self->writers[i].label, label) && continues(self, &self->writers[i], log))
            found = i;
    }

    return found != WRITER_NONE ? found : add_writer(self, label, log);
}

/* ---- whose line it is ------------------------------------------------------------------------ */

/* May the writer change within this log?  Not if each member seems to have a file of its own. */
static bool may_be_mixed(const struct sorter *self, size_t index) {
    const char *label = writers_label(self->facts, index);
    const struct log *log = &self->facts->logs[index];
    bool is_alone = true;
    for (size_t i = 0; i < self->facts->log_count; i++) {
        const struct log *other = &self->facts->logs[i];
        is_alone &= self->logs[i].count == 0 ||
                    (text_equal(other->path, log->path) && text_equal(other->source, log->source));
    }

    return is_alone || (log->is_paste && label == log->stem);
}

/* Compares pointers to entries by their place in the file, from its oldest end. */
static int by_line(const void *left, const void *right) {
    const struct entry *a = *(struct entry *const *)left, *b = *(struct entry *const *)right;
    const int order = compare((int64_t)a->fact->line_no, (int64_t)b->fact->line_no);
    return order == 0 ? compare(a - b, 0) : a->log->newest_first ? -order : order;
}

/* lines[from - 1] and lines[to] are signed by different writers.  Returns the first that is the
 * second writer's: where the time goes back, or else after the longest pause. */
static size_t find_change(struct entry *const *lines, size_t from, size_t to) {
    size_t change = from;
    int64_t longest_us = TIME_PAST;

    for (size_t i = from; from > 0 && i <= to; i++) {
        const int64_t pause_us = lines[i]->at.from_us - lines[i - 1]->at.from_us;
        if (lines[i]->at.to_us < lines[i - 1]->at.from_us)
            return i;
        /* A folded line stands for later lines, too. */
        if (i < to && lines[i]->at.from_us <= lines[from - 1]->last_us)
            continue;
        if (pause_us < longest_us ||
            (pause_us == 0 && lines[i]->fact->line_no == lines[i - 1]->fact->line_no))
            continue;
        longest_us = pause_us;
        change = i;
    }

    return change;
}

/* Gives each entry of a log its writer.  Returns false if memory runs out.
 * Case: etcd, tests/logs/cases/etcd-6038. */
static bool sort_log(struct sorter *self, size_t index) {
    const struct log *log = &self->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    const bool is_mixed = may_be_mixed(self, index);
    struct entry **lines = malloc(info->count * sizeof(struct entry *));
    if (lines == NULL)
        return false;

    for (size_t i = 0; i < info->count; i++)
        lines[i] = &info->entries[i];
    if (is_mixed)
        qsort(lines, info->count, sizeof(struct entry *), by_line);

    uint8_t writer = first_writer(self, index);
    for (size_t i = 0, unsigned_from = 0; i < info->count; i++) {
        lines[i]->member = writer;
        if (writer == WRITER_NONE || !is_signed(lines[i]))
            continue;

        /* Where the stamps have gone back, files of several members may have been concatenated. */
        writer =
            writer_of(self, lines[i], writer, is_mixed || (unsigned_from == 0 && log->resumes));
        self->writers[writer].last_signed = lines[i];
        if (writer != lines[i]->member) {
            for (size_t k = find_change(lines, unsigned_from, i); k <= i; k++)
                lines[k]->member = writer;
        }
        unsigned_from = i + 1;
    }

    if (writer != WRITER_NONE)
        self->writers[writer].log = log;
    free(lines);
    return true;
}

/* A line may match several rules, such as that of a cause, and only one need mark it as a
 * watcher's. Case: Redis with Sentinel, tests/transcripts/logs/prefixes.txt "A server and its
 * Sentinel". */
static bool is_watchers_line(const struct log_info *info, const struct entry *entry) {
    const struct entry *first = entry, *const end = info->entries + info->count;
    while (first > info->entries && first[-1].fact->line_no == entry->fact->line_no)
        first--;

    for (; first < end && first->fact->line_no == entry->fact->line_no; first++) {
        if (entry_means(first, MEANS(WATCHER)))
            return true;
    }

    return false;
}

/* A whole log is a watcher's if it has a watcher's lines, and no other line states a role. */
static void find_watchers(struct log_info *info) {
    struct entry *const end = info->entries + info->count;
    bool watches = false, has_role = false;
    for (const struct entry *entry = info->entries; entry < end; entry++) {
        if (entry_means(entry, MEANS(WATCHER)))
            watches = true;
        else
            has_role |= entry_means(entry, MEANS_ROLE);
    }

    info->watcher = watches && !has_role;
    for (struct entry *entry = info->entries; entry < end; entry++)
        entry->watcher = info->watcher || (watches && is_watchers_line(info, entry));
}

/* ---- from writers to members ----------------------------------------------------------------- */

/* The most readable of the names with which a writer itself has signed, or NULL. */
static const char *best_own_name(const struct writer_of_lines *writer) {
    const char *best = NULL;
    for (int i = 0; i < writer->naming_count; i++) {
        const char *name = writer->namings[i]->fact->names->me;
        if (!writer->namings[i]->watcher && (best == NULL || kind_of(name) > kind_of(best)))
            best = name;
    }
    return best;
}

/* A member is called by its label, unless that says nothing or is shared.
 * Case: etcd, tests/transcripts/logs_special.txt "The writer of a piped log". */
static void name_member(const struct sorter *self, const struct writer_of_lines *writer,
                        struct member *out) {
    const char *source = writer->log->source, *own_name = best_own_name(writer);
    bool has_source = !word_is_generic(slice_of(source)) && !text_equal(source, "localhost");
    int sharing = 0, place = 0;
    for (const struct writer_of_lines *other = self->writers; other < self->writers + self->count;
         other++) {
        sharing += text_equal(other->label, writer->label);
        if (other == writer)
            place = sharing;
        else if (text_equal(other->log->source, source))
            has_source = false;
    }

    const char *name =
        has_source && (own_name == NULL || word_is_numbered(slice_of(source))) ? source : own_name;
    if (sharing == 1 &&
        (name == NULL || !writer->log->is_paste || writer->label != writer->log->stem))
        name = writer->label;

    /* "stdin lost its leader" would only puzzle the reader. */
    if (self->count == 1 && name == writer->log->stem && word_fits_any_log(slice_of(name)))
        name = NAMELESS_MEMBER;

    if (name != NULL)
        text_copy(out->name, sizeof out->name, name);
    else
        (void)text_format(out->name, sizeof out->name, "%s#%d", writer->label, place);
}

/* How much a line says about who led, from 0 to 3. */
static int weight_of(const struct entry *entry) {
    if (entry_means(entry, MEANS(LEADER) | MEANS(LEADS) | MEANS(DOWN) | MEANS(RESIGNS)))
        return 3;
    if (entry_means(entry, MEANS_CAMPAIGN))
        return 2;
    return entry_means(entry, MEANS_ROLE) || entry_means(entry, MEANS_WHO_LEADS);
}

/* Weighs each writer by the most telling of its lines. */
static void weigh(struct sorter *self, const struct analysis *analysis) {
    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        const int weight = weight_of(entry);
        if (entry->member != WRITER_NONE && weight > self->writers[entry->member].weight)
            self->writers[entry->member].weight = weight;
    }
}

/* Returns the member of a writer, or NODE_NONE if too many others weigh more. */
static uint8_t make_member(const struct sorter *self, uint8_t index, struct analysis *analysis) {
    const struct writer_of_lines *writer = &self->writers[index];
    struct member member = { .has_log = true };
    int heavier = 0;
    for (uint8_t i = 0; i < self->count; i++)
        heavier += self->writers[i].weight + (i < index) > writer->weight;

    if (heavier >= NODES_MAX) {
        analysis->members_left_out++;
        return NODE_NONE;
    }

    name_member(self, writer, &member);
    for (uint8_t i = 0; i < analysis->members; i++) {
        if (text_equal(analysis->member[i].name, member.name))
            return i;
    }

    analysis->member[analysis->members] = member;
    return analysis->members++;
}

bool writers_find(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    struct sorter self = { .facts = analysis->facts, .logs = analyzer->logs };
    for (size_t i = 0; i < self.facts->log_count; i++) {
        find_watchers(&self.logs[i]);
        if (self.logs[i].count > 0 && !sort_log(&self, i))
            return false;
    }

    uint8_t members[WRITERS_MAX + 1] = { [WRITER_NONE] = NODE_NONE };
    weigh(&self, analysis);
    for (uint8_t i = 0; i < self.count; i++)
        members[i] = make_member(&self, i, analysis);

    /* A log with several writers belongs to none. */
    for (struct log_info *info = self.logs; info < self.logs + self.facts->log_count; info++) {
        for (size_t i = 0; i < info->count; i++) {
            const uint8_t member = members[info->entries[i].member];
            info->entries[i].member = member;
            info->member = i == 0 || member == info->member ? member : NODE_NONE;
        }
    }

    return true;
}
