/* Tests the estimate of how many clusters fit on a machine. */
#include "harness/worker_pool/machine.h"

#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/system_setup.h"

#include "unit/test.h"

static int count_clusters(uint8_t nodes, double cores, int64_t memory_mib, int64_t disk_mib) {
    static struct trace_header header = { .subject = &subject_system };
    header.cluster.node_count = nodes;
    system_setup(&header)->node_resources = (struct resources){ 100, 200, 50 };

    const struct machine machine = { .cores = 64,
                                     .quota_cores = cores,
                                     .free_memory_bytes = memory_mib * MIB_BYTES,
                                     .free_disk_bytes = disk_mib * MIB_BYTES };
    int count = 0;
    for (struct resources total = header_resource_usage(&header);
         machine_has_capacity(&machine, total); count++)
        resources_add(&total, header_resource_usage(&header), 1);
    return count;
}

TEST(the_scarcest_resource_decides) {
    assert_int_equal(count_clusters(3, 2, 64000, 64000), 5);
    assert_int_equal(count_clusters(3, 8, 64000, 64000), 20);
    assert_int_equal(count_clusters(3, 8, 2000, 64000), 2);
    assert_int_equal(count_clusters(3, 8, 64000, 700), 3);
}

TEST(larger_clusters_cost_more) {
    assert_int_equal(count_clusters(5, 2, 64000, 64000), 3);
}
