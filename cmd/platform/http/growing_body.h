// The body of a request, as Beast's parser fills it.
#pragma once

#include <cstddef>
#include <string>

namespace http {

// A string that grows with the bytes that arrive.  Beast's own reserves all that a client announces,
// and first fills each new part with zeros.
// NOLINTBEGIN(readability-identifier-naming): Beast asks for these names
struct GrowingBody {
  using value_type = std::string;

  class reader {
   public:
    reader(auto& /*header*/, std::string& body) : body_(body) {}

    static void init(const auto& /*size*/, auto& error) { error = {}; }
    size_t put(const auto& buffer, auto& error) {
      error = {};
      body_.append(static_cast<const char*>(buffer.data()), buffer.size());
      return buffer.size();
    }
    static void finish(auto& error) { error = {}; }

   private:
    std::string& body_;
  };
};
// NOLINTEND(readability-identifier-naming)

}  // namespace http
