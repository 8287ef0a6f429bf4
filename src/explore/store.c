#include "explore.h"

#include <stdlib.h>
#include <string.h>
#if defined(__linux__)
#include <sys/mman.h>
#endif

__extension__ typedef unsigned __int128 wide;

enum { SHARE_NUMBERS = 256, HUGE_PAGE = 1 << 21, COUNT_EVERY = 64, FETCH_AHEAD = 16 };
_Static_assert(STORE_CHUNK % SHARE_NUMBERS == 0, "what a thread takes lies in one chunk");

/* The place of a slot comes from the high bits, what it holds from the low ones: the two say
 * different things. */
static uint64_t slot_of(uint64_t fingerprint, uint32_t number) {
    return fingerprint << 32 | (uint64_t)(number + 1u);
}
static uint64_t place_of(const struct store *self, uint64_t fingerprint) {
    return (uint64_t)((wide)fingerprint * self->slots >> 64);
}
static uint32_t number_in(uint64_t slot) {
    return (uint32_t)slot - 1u;
}

/* Zeroed; random access over gigabytes is bound by address translation, so ask for huge pages. */
static void *zeroed(uint64_t count, size_t each) {
    const size_t bytes = (count * each + HUGE_PAGE - 1) / HUGE_PAGE * HUGE_PAGE;
    if (bytes < count) return NULL;
    void *at = aligned_alloc(HUGE_PAGE, bytes);
    if (at == NULL) return NULL;
#if defined(__linux__) && defined(MADV_HUGEPAGE)
    (void)madvise(at, bytes, MADV_HUGEPAGE);
#endif
    memset(at, 0, bytes);
    return at;
}

bool store_open(struct store *self, uint64_t slots, bool exact) {
    memset(self, 0, sizeof *self);
    self->exact = exact;
    self->slots = slots < 1024 ? 1024 : slots;
    self->slot = zeroed(self->slots, sizeof *self->slot);
    atomic_store(&self->bytes, sizeof *self + self->slots * sizeof(uint64_t));
    return self->slot != NULL;
}

void store_close(struct store *self) {
    free(self->slot);
    for (int i = 0; i < STORE_CHUNKS_MAX; i++) {
        uint8_t **packed = atomic_load(&self->packed[i]);
        for (int k = 0; packed != NULL && k < STORE_CHUNK; k++) free(packed[k]);
        free(packed);
        free(atomic_load(&self->chunk[i]));
    }
    memset(self, 0, sizeof *self);
}

/* ---- numbers ----------------------------------------------------------------------- */

/* Whoever needs a chunk first makes it. */
static bool chunk_make(struct store *self, uint32_t at) {
    if (atomic_load_explicit(&self->chunk[at], memory_order_acquire) == NULL) {
        struct store_entry *mine = zeroed(STORE_CHUNK, sizeof *mine), *none = NULL;
        if (mine == NULL) return false;
        if (!atomic_compare_exchange_strong(&self->chunk[at], &none, mine)) free(mine);
        else atomic_fetch_add(&self->bytes, STORE_CHUNK * sizeof *mine);
    }
    if (self->exact && atomic_load_explicit(&self->packed[at], memory_order_acquire) == NULL) {
        uint8_t **mine = calloc(STORE_CHUNK, sizeof *mine), **none = NULL;
        if (mine == NULL) return false;
        if (!atomic_compare_exchange_strong(&self->packed[at], &none, mine)) free(mine);
        else atomic_fetch_add(&self->bytes, STORE_CHUNK * sizeof *mine);
    }
    return true;
}

static bool share_refill(struct store *self, struct store_share *share) {
    if (share->next != share->end) return true;
    const uint32_t first = atomic_fetch_add(&self->next, SHARE_NUMBERS);
    if (first > UINT32_MAX - 2 * SHARE_NUMBERS) return false;
    if (!chunk_make(self, first / STORE_CHUNK)) return false;
    share->next = first;
    share->end = first + SHARE_NUMBERS;
    return true;
}

struct store_entry *store_entry(const struct store *self, uint32_t number) {
    struct store_entry *chunk =
        atomic_load_explicit(&self->chunk[number / STORE_CHUNK], memory_order_acquire);
    REQUIRE(chunk != NULL);
    return &chunk[number % STORE_CHUNK];
}

uint32_t store_numbers(const struct store *self) {
    return atomic_load(&self->next);
}

/* ---- packed bytes ---------------------------------------------------------------------- */

static uint8_t **packed_of(const struct store *self, uint32_t number) {
    uint8_t **packed =
        atomic_load_explicit(&self->packed[number / STORE_CHUNK], memory_order_acquire);
    return &packed[number % STORE_CHUNK];
}

static bool packed_equal(const struct store *self, uint32_t number, const uint8_t *at,
                         size_t bytes) {
    const uint8_t *kept = *packed_of(self, number);
    uint16_t length;
    memcpy(&length, kept, sizeof length);
    return length == bytes && memcmp(kept + sizeof length, at, bytes) == 0;
}

static bool packed_keep(struct store *self, uint32_t number, const uint8_t *at, size_t bytes) {
    const uint16_t length = (uint16_t)bytes;
    uint8_t **kept = packed_of(self, number);
    free(*kept); /* of a number that was not used after all */
    *kept = malloc(sizeof length + bytes);
    if (*kept == NULL) return false;
    memcpy(*kept, &length, sizeof length);
    memcpy(*kept + sizeof length, at, bytes);
    atomic_fetch_add(&self->bytes, sizeof length + bytes + sizeof(void *));
    return true;
}

/* ---- the set ------------------------------------------------------------------------------ */

static bool is_same(struct store *self, uint32_t number, uint64_t fingerprint, const uint8_t *at,
                    size_t bytes) {
    if (store_entry(self, number)->fingerprint != fingerprint) return false;
    if (!self->exact || packed_equal(self, number, at, bytes)) return true;
    atomic_fetch_add(&self->collisions, 1);
    return false;
}

static void share_count(struct store *self, struct store_share *share) {
    if (++share->uncounted < COUNT_EVERY) return;
    atomic_fetch_add_explicit(&self->used, share->uncounted, memory_order_relaxed);
    share->uncounted = 0;
}

enum store_answer store_insert(struct store *self, struct store_share *share,
                               const struct store_entry *entry, const uint8_t *at, size_t bytes,
                               uint32_t *number) {
    REQUIRE(entry->fingerprint != 0);
    bool written = false;
    for (uint64_t place = place_of(self, entry->fingerprint);;) {
        uint64_t slot = atomic_load_explicit(&self->slot[place], memory_order_acquire);
        if (slot == 0) {
            if (!share_refill(self, share)) return STORE_NO_MEMORY;
            if (!written) {
                *store_entry(self, share->next) = *entry;
                if (self->exact && !packed_keep(self, share->next, at, bytes)) {
                    return STORE_NO_MEMORY;
                }
                written = true;
            }
            const uint64_t mine = slot_of(entry->fingerprint, share->next);
            if (atomic_compare_exchange_strong_explicit(
                    &self->slot[place], &slot, mine, memory_order_acq_rel, memory_order_acquire)) {
                *number = share->next++;
                share_count(self, share);
                return STORE_NEW;
            }
        }
        /* taken, perhaps only just now */
        if (slot >> 32 == (entry->fingerprint & UINT32_MAX) &&
            is_same(self, number_in(slot), entry->fingerprint, at, bytes)) {
            if (written) store_entry(self, share->next)->fingerprint = 0;
            *number = number_in(slot);
            return STORE_SEEN;
        }
        if (++place == self->slots) place = 0;
    }
}

bool store_has_room(const struct store *self, uint64_t more) {
    const uint64_t used = atomic_load_explicit(&self->used, memory_order_relaxed);
    return used + more <= self->slots / 10 * 8;
}

void store_prefetch(const struct store *self, uint64_t fingerprint) {
    __builtin_prefetch((const void *)(uintptr_t)&self->slot[place_of(self, fingerprint)]);
}

void store_prefetch_entry(const struct store *self, uint64_t fingerprint) {
    const uint64_t place = place_of(self, fingerprint);
    const uint64_t slot = atomic_load_explicit(&self->slot[place], memory_order_acquire);
    if (slot >> 32 != (fingerprint & UINT32_MAX)) return;
    __builtin_prefetch(store_entry(self, number_in(slot)));
}

bool store_grow(struct store *self) {
    const uint64_t before = self->slots, slots = before + before / 2;
    _Atomic uint64_t *fresh = zeroed(slots, sizeof *fresh), *old = self->slot;
    if (fresh == NULL) return false;
    self->slot = fresh;
    self->slots = slots;
    for (uint64_t i = 0; i < before; i++) {
        /* entries lie in the order of finding, which to the table is no order: fetch ahead */
        const uint64_t ahead = i + FETCH_AHEAD < before ? old[i + FETCH_AHEAD] : 0;
        if (ahead != 0) __builtin_prefetch(store_entry(self, number_in(ahead)));
        const uint64_t slot = atomic_load_explicit(&old[i], memory_order_relaxed);
        if (slot == 0) continue;
        uint64_t place = place_of(self, store_entry(self, number_in(slot))->fingerprint);
        while (atomic_load_explicit(&fresh[place], memory_order_relaxed) != 0) {
            if (++place == slots) place = 0;
        }
        atomic_store_explicit(&fresh[place], slot, memory_order_relaxed);
    }
    free(old);
    atomic_fetch_add(&self->bytes, (slots - before) * sizeof(uint64_t));
    return true;
}
