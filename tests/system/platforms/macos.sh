#!/usr/bin/env bash
# macos.sh [BATCH...]: compiles the program and the unit tests for macOS on arm64, with zig.  Nothing is linked or run.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

./dev build wire_generated cmd_system storage_system
venv zig ziglang==0.17.1
exec "$python" tests/system/platforms/macos.py build/release "$@"
