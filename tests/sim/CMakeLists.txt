# The sources of the simulations include each other as "sim/...".
add_library(sim_support INTERFACE)
target_include_directories(sim_support INTERFACE "${CMAKE_SOURCE_DIR}/tests")

# Whole clusters, from the request handlers down.
add_executable(cluster_sim EXCLUDE_FROM_ALL cluster_sim_main.cc)
target_link_libraries(cluster_sim PRIVATE sim_support node_support cmd)
link_optimized_first(cluster_sim cmd)
add_batch(cluster_sim node cluster/operations)
add_batch(cluster_sim node cluster)

# Whole quorums under a seeded storm.  raft_sim runs many seeds, sim_tests a few.
add_library(sim_raft STATIC)
target_link_libraries(sim_raft PUBLIC sim_support cluster)
add_batch(sim_raft node . EXCLUDE "_test\\.cc$")

add_executable(raft_sim raft_sim_main.cc)
target_link_libraries(raft_sim PRIVATE sim_raft)
link_optimized_first(raft_sim cluster)

add_test_program(sim_tests cluster sim_raft)
add_batch(sim_tests test .)
