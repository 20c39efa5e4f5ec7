add_executable(micro_bench)
target_link_libraries(micro_bench PRIVATE cmd benchmark::benchmark_main)
link_optimized_first(micro_bench cmd)
add_batch(micro_bench node micro)

# The load generator: the same load against this broker and against Apache Kafka.
add_executable(odradek_load load/main.cc)
target_link_libraries(odradek_load PRIVATE cmd CLI11::CLI11 nlohmann_json::nlohmann_json)
link_optimized_first(odradek_load cmd)
add_batch(odradek_load node load)

# What one thread can do on this machine, beside which the broker's figures are to be read.
add_executable(odradek_ideal ideal/main.cc)
target_link_libraries(odradek_ideal PRIVATE wire CLI11::CLI11)
link_optimized_first(odradek_ideal wire)
add_batch(odradek_ideal node ideal)
