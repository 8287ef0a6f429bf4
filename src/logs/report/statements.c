/* No statement goes beyond its lines, and each names them. */
#include "logs/report/statements.h"

#include "core/base/text.h"

enum { SENTENCE_BYTES = 4096 };

/* Adds the length of an incident between two pieces of text. */
static void add_length(const struct incident *incident, const char *before, const char *after,
                       struct text *out) {
    text_addf(out, "%s%s%s%s.", before, wording_interval(incident->interval).data, after,
              incident->interval.assumes_clocks ? ", if their clocks agree" : "");
}

/* ---- incidents ------------------------------------------------------------------------------- */

static void add_open_headline(const struct wording *words, const struct incident *incident,
                              struct text *out) {
    const struct log_system *system = words->analysis->system;
    const struct short_text since = wording_time(words, incident->first);
    if (system->leading == LEADS_TOGETHER)
        text_addf(out, "No line shows %s back in %s after %s.",
                  wording_node(words, incident->node).data, system->together_in, since.data);
    else if (incident->first->ends_lead)
        text_addf(out, "The lead of %s ends at %s, and no line shows a new one.",
                  wording_node(words, incident->node).data, since.data);
    else if (entry_means(incident->first, MEANS(PRE_VOTE) | MEANS(CANDIDATE)))
        text_addf(out, "An election begins at %s, and no later line shows a leader.", since.data);
    else
        text_addf(out, "A leader is missed at %s, and no later line shows one.", since.data);

    if (incident->interval.is_known && incident->interval.length_us >= US_PER_S)
        add_length(incident, " Such lines go on for ", "", out);
}

static void add_two_leaders_headline(const struct wording *words, const struct incident *incident,
                                     struct text *out) {
    text_addf(out, "%s and %s both claim the lead", wording_node(words, incident->node).data,
              wording_node(words, incident->other).data);
    if (incident->interval.is_known)
        text_addf(out, " for %s", wording_interval(incident->interval).data);
    text_add(out, incident->interval.assumes_clocks ? ", if their clocks agree." : ".");
    if (words->analysis->system->leading == LEADS_BY_MAJORITY)
        text_add(out, " Only one can have had a majority.");
}

static void add_change_headline(const struct wording *words, const struct incident *incident,
                                struct text *out) {
    const struct log_system *system = words->analysis->system;
    const struct log_phrase node = wording_node(words, incident->node);
    if (system->leading == LEADS_TOGETHER)
        text_addf(out, "%s was outside %s", node.data, system->together_in);
    else if (incident->is_unannounced)
        text_addf(out, "%s leads after %s", node.data, wording_node(words, incident->other).data);
    else if (incident->kind == INCIDENT_FAILOVER)
        text_addf(out, "Failover from %s to %s", wording_node(words, incident->other).data,
                  node.data);
    else if (incident->kind == INCIDENT_NO_LEADER)
        text_addf(out, "No leader for %s", wording_writer(words, incident->first).data);
    else
        text_addf(out, "No leader for %s until %s led", wording_writer(words, incident->first).data,
                  incident->first->node == incident->node && !incident->first->by_sentinel
                      ? "it"
                      : node.data);

    if (incident->interval.is_known)
        add_length(incident, ": ", " between these lines", out);
    else if (incident->is_unannounced)
        text_add(out, ", but no line that the rules know dates a failover.");
    else if (!entry_same_line(incident->first, incident->last))
        text_add(out, ". The stamps of these lines cannot be compared.");
    else
        text_add(out, ".");

    if (incident->kind != INCIDENT_NO_LEADER && system->leading != LEADS_TOGETHER &&
        incident->interval.is_known && incident->first->ends_lead &&
        incident->interval.length_us > NEARBY_US)
        text_add(out, " Another may have led in between.");
}

static void add_line(struct document *out, const struct wording *words, const char *label,
                     const struct log_entry *entry) {
    if (entry != NULL)
        document_add(out, BLOCK_ITEM, "%s%s %s (%s)", label, wording_time(words, entry).data,
                     wording_entry(words, entry).data, wording_place(words, entry).data);
}

void statements_add_incident(struct document *out, const struct wording *words,
                             const struct incident *incident, enum block_kind headline) {
    struct text text = text_local(SENTENCE_BYTES);
    text_add(&text, headline == BLOCK_VERDICT ? "\t" : "");
    if (incident->kind == INCIDENT_OPEN)
        add_open_headline(words, incident, &text);
    else if (incident->kind == INCIDENT_TWO_LEADERS)
        add_two_leaders_headline(words, incident, &text);
    else
        add_change_headline(words, incident, &text);

    /* Such a leader goes on until it is told to stop. */
    if (lead_is_open(incident->earlier) && words->analysis->system->leading == LEADS_ALONE)
        text_addf(&text, " No line says that %s stopped leading.",
                  wording_node(words, incident->earlier->node).data);
    document_add_text(out, headline, TONE_PLAIN, text.data);

    add_line(out, words, "", incident->first);
    if (incident->last != incident->first)
        add_line(out, words, "", incident->last);
    add_line(out, words, "", incident->claim);
    add_line(out, words, "Cause: ", incident->cause);
    add_line(out, words, "Came before: ", incident->before);
    add_line(out, words, "Meanwhile: ", incident->meanwhile);
}

/* ---- troubles -------------------------------------------------------------------------------- */

/* Adds what the worst line says, where it stands, and how many lines are like it. */
static void add_count(struct document *out, const struct wording *words,
                      const struct trouble *trouble, const char *place) {
    struct text text = text_local(SENTENCE_BYTES);
    text_addf(&text, "%s %s%s (%s%llu %s", wording_time(words, trouble->worst).data,
              wording_entry(words, trouble->worst).data,
              trouble->worst->in_shutdown ? ", during its shutdown" : "", place,
              (unsigned long long)trouble->count, trouble->count == 1 ? "line" : "such lines");
    if (trouble->last->at_us - trouble->first->at_us >= US_PER_S)
        text_addf(&text, " from %s to %s", wording_time(words, trouble->first).data,
                  wording_time(words, trouble->last).data);
    document_add(out, BLOCK_ITEM, "%s)", text.data);
}

void statements_add_trouble(struct document *out, const struct wording *words,
                            const struct trouble *trouble) {
    const struct fact *fact = trouble->worst->fact;
    const struct log_phrase play = wording_play(words, fact->rule->cause);
    add_count(out, words, trouble, "");
    document_add(out, BLOCK_QUOTE, "%s: %s", wording_place(words, trouble->worst).data,
                 wording_quote(fact->line.text).data);
    document_add(out, BLOCK_REMARK, "General advice: %s%s", fact->rule->cause->advice,
                 play.data[0] != '\0' ? " To reproduce it:" : "");
    if (play.data[0] != '\0')
        document_add(out, BLOCK_CODE, "%s", play.data);
}

void statements_add_brief_trouble(struct document *out, const struct wording *words,
                                  const struct trouble *trouble) {
    add_count(out, words, trouble, text_temp("%s; ", wording_place(words, trouble->worst).data));
}

/* ---- leads ----------------------------------------------------------------------------------- */

/* Adds the writer of a line, unless that is the leader itself. */
static void add_witness(const struct wording *words, const struct lead *lead,
                        const struct log_entry *entry, struct text *out) {
    if (entry->node != lead->node)
        text_addf(out, " (says %s)", wording_node(words, entry->node).data);
    else if (entry->by_sentinel)
        text_addf(out, " (says its %s)", words->analysis->system->sentinel);
}

static void add_lead(struct document *out, const struct wording *words, const struct lead *lead) {
    const struct log_entry *first = lead->first, *last = lead_until(lead);
    struct text lines = text_local(SENTENCE_BYTES);
    text_add(&lines, wording_place(words, first).data);
    if (first->log->path != last->log->path || first->node != last->node) {
        add_witness(words, lead, first, &lines);
        text_addf(&lines, " to %s", wording_place(words, last).data);
    } else if (!entry_same_line(first, last)) {
        text_addf(&lines, " to %llu", (unsigned long long)last->fact->line.number);
    }

    add_witness(words, lead, last, &lines);
    if (lead->end != NULL)
        text_addf(&lines, "; it %s", wording_deed(words, lead->end).data);
    else if (lead->sequel != NULL && entry_means(lead->sequel, MEANS(START)))
        text_addf(&lines, "; it %s at %s (%s)", wording_deed(words, lead->sequel).data,
                  wording_time(words, lead->sequel).data, wording_place(words, lead->sequel).data);

    const bool is_elected = lead->own_first != NULL && entry_means(lead->own_first, MEANS(LEADER));
    document_add(out, BLOCK_ROW, "%s\t%s\t%s%s\t%s%s\t%s", wording_node(words, lead->node).data,
                 lead->term != FACT_NO_TERM ? short_format("%u", (unsigned)lead->term).data : "",
                 wording_time(words, first).data, is_elected ? "" : "?",
                 wording_time(words, last).data, lead->end != NULL ? "" : "?", lines.data);
}

void statements_add_leads(struct document *out, const struct wording *words,
                          const struct lead *leads, size_t count) {
    const struct log_system *system = words->analysis->system;
    document_add(out, BLOCK_HEADING, "Who %s%s (? it may have begun earlier, or ended later)",
                 system->leading == LEADS_TOGETHER ? "was in " : "led", system->together_in);
    document_add(out, BLOCK_LOG, "node\t%s\tfrom\tuntil\tlines", system->term);
    for (size_t i = 0; i < count; i++)
        add_lead(out, words, &leads[i]);
}

/* ---- the timeline ---------------------------------------------------------------------------- */

bool statements_in_timeline(const struct wording *words, const struct log_entry *entry) {
    return analysis_tells(words->analysis, entry) && wording_entry(words, entry).data[0] != '\0';
}

void statements_add_timeline(struct document *out, const struct wording *words) {
    bool has_heading = false;
    LIST_EACH (const struct log_entry, entry, &words->analysis->entries) {
        if (!statements_in_timeline(words, entry))
            continue;

        if (!has_heading) {
            document_add(out, BLOCK_HEADING, "Timeline");
            document_add(out, BLOCK_LOG, "time\tline\twhat it says");
            has_heading = true;
        }

        const unsigned times = entry->fact->times;
        document_add(out, BLOCK_ROW, "%s\t%s\t%s%s", wording_time(words, entry).data,
                     wording_place(words, entry).data, wording_entry(words, entry).data,
                     times > 1 ? short_format(" (for %u such lines)", times).data : "");
    }
}
