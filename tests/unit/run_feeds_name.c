/* Goal: members of `replay --follow` have sensible names before their lines tell any. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "run/logs/feeds.h"

static struct feeds feeds;

static const char *names_of(int kind, const char *one, const char *other) {
    static char names[200];
    struct text text = text_in(names, sizeof names);
    feeds.count = other != NULL ? 2 : 1;
    for (int i = 0; i < feeds.count; i++) {
        feeds.feed[i].kind = kind;
        text_copy(feeds.feed[i].path, sizeof feeds.feed[i].path, i == 0 ? one : other);
    }
    feeds_name(&feeds);
    for (int i = 0; i < feeds.count; i++)
        text_addf(&text, "%s%s", i > 0 ? " " : "", feeds.feed[i].name);
    return names;
}

static void a_command_is_called_after_its_pod_host_container_or_file(void **state) {
    static const char *const cases[][2] = {
        { "ssh a journalctl -fu etcd", "a" },
        { "/usr/bin/ssh -p 2222 -oBatchMode=yes -qi key root@db1.example.org 'tail -F x'", "db1" },
        { "ssh -J bastion 10.0.0.7 docker logs -f etcd", "10.0.0.7" },
        { "kubectl -n kube-system logs -f --tail 500 -c etcd pod/etcd-2", "etcd-2" },
        { "ssh bastion kubectl logs --since=1h redis-0 -f", "redis-0" },
        { "docker compose logs -f zoo3 2>&1 | grep -v DEBUG", "zoo3" },
        { "tail -n +1 -F /var/log/b.sentinel.log 2>/dev/null", "b" },
        { "cat A.log; sleep 7774", "A" },
        { "sleep 1 && cat ash&&sleep 5", "ash" },
        { "tail -F b.log -n 100", "b" },
        { "ssh", "ssh" },
        { "-", "log1" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        assert_string_equal(names_of(FEED_COMMAND, cases[i][0], NULL), cases[i][1]);
}

static void where_all_would_be_alike_the_difference_names_them(void **state) {
    assert_string_equal(names_of(FEED_FILE, "logs/a/etcd.log", "logs/b/etcd.log"), "a b");
    assert_string_equal(names_of(FEED_COMMAND, "ssh h docker logs e1", "ssh h docker logs e2"),
                        "e1 e2");
    assert_string_equal(names_of(FEED_FILE, "A.log", "A.sentinel.log"), "A A");
}

static void pipes_are_counted(void **state) {
    assert_string_equal(names_of(FEED_PIPE, "-", "/dev/fd/63"), "stdin pipe2");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_command_is_called_after_its_pod_host_container_or_file),
        cmocka_unit_test(where_all_would_be_alike_the_difference_names_them),
        cmocka_unit_test(pipes_are_counted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
