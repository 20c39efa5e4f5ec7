#include "cmd/cli/program/cli.h"
#include "cmd/shims/shims.h"

int main(int argc, char** argv) {
  return cli::run(argc, argv, cli::shims::tools());
}
