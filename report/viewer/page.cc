// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/viewer/page.h"

#include <zlib.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "labgob/json.h"
#include "report/viewer/fact_lanes.js.h"
#include "report/viewer/fact_panels.js.h"
#include "report/viewer/facts.js.h"
#include "report/viewer/figures.js.h"
#include "report/viewer/flags.js.h"
#include "report/viewer/hindsight.js.h"
#include "report/viewer/labels.js.h"
#include "report/viewer/lanes.js.h"
#include "report/viewer/live.js.h"
#include "report/viewer/logs.js.h"
#include "report/viewer/main.js.h"
#include "report/viewer/page.css.h"
#include "report/viewer/page.html.h"
#include "report/viewer/panels.js.h"
#include "report/viewer/real_logs.js.h"
#include "report/viewer/run.js.h"
#include "report/viewer/scale.js.h"
#include "report/viewer/svg.js.h"
#include "report/viewer/variables.css.h"
#include "report/viewer/variables.js.h"

namespace viewer {
namespace {

// Compresses the bytes in the format of gzip, which browsers can read.
std::string Compressed(std::string_view bytes) {
  constexpr int kGzip = 16 + MAX_WBITS;
  z_stream stream{};
  deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzip, MAX_MEM_LEVEL,
               Z_DEFAULT_STRATEGY);
  std::string out(deflateBound(&stream, bytes.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream.avail_in = static_cast<uInt>(bytes.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  deflate(&stream, Z_FINISH);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

}  // namespace

std::string PageData(const About& about, std::string_view recording) {
  return absl::StrCat(labgob::ToLine(about), absl::string_view(recording.data(), recording.size()));
}

std::string MakePage(const About& about, std::string_view recording) {
  // The browser unpacks the texts after it has drawn the run.
  const std::string data = PageData(about, recording);
  const size_t gap = data.find("\n\n");
  const std::string_view rows = std::string_view(data).substr(0, gap);
  const std::string_view texts = std::string_view(data).substr(gap + 2);
  return absl::StrReplaceAll(
      embedded::page_html,
      {{"{{style}}", absl::StrCat(embedded::page_css, embedded::variables_css)},
       {"{{connect}}", about.is_live ? "connect-src 'self'; " : ""},
       {"{{rows}}", absl::Base64Escape(Compressed(rows))},
       {"{{texts}}", absl::Base64Escape(Compressed(texts))},
       {"{{script}}", absl::StrCat(embedded::run_js, embedded::facts_js, embedded::hindsight_js,
                                   embedded::scale_js, embedded::labels_js, embedded::lanes_js,
                                   embedded::flags_js, embedded::fact_lanes_js, embedded::svg_js,
                                   embedded::logs_js, embedded::panels_js, embedded::fact_panels_js,
                                   embedded::variables_js, embedded::real_logs_js,
                                   embedded::figures_js, embedded::live_js, embedded::main_js)}});
}

}  // namespace viewer
