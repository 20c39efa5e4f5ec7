// Files that other tools write: each is read as it is meant, or refused with the setting that settles it.
#include <string>
#include <tuple>
#include <vector>

#include <gmock/gmock.h>

#include "cmd/dataset/files/dumps.h"
#include "cmd/dataset/files/key_lines.h"
#include "cmd/dataset/files/record_file.h"
#include "tests/unit/cmd/dataset/files/bytes_in_pieces.h"
#include "wire/json/json_scan.h"

namespace dataset {
namespace {

using testing::HasSubstr;

// KEY=VALUE of each record, or the first error.
std::string records_in(std::string_view text, const RecordFile::Options& options) {
  RecordFile file("", bytes_in_pieces(text), options);
  for (std::string all;;) {
    const auto next = file.next();
    if (!next) return next.error().detail;
    if (*next == nullptr) return all;
    const client::OutgoingRecord& record = (*next)->record;
    all += (record.key ? *record.key + "=" : "") + record.value.value_or("tombstone");
    for (const auto& [name, value] : record.headers) all += "+" + name + ":" + value.value_or("");
    all += ' ';
  }
}

TEST(KeyLines, NeverBecomeTwoRecords) {
  for (const char* text : {"{\"id\":7}\t{\"id\":7}", "null\t{}", "7 {}", R"("a":{})", "7\t8",
                           R"({"id":7},{"id":7,"op":"c"})", "{\"a\":1}\n{\"id\":7}|null"}) {
    for (const FileFormat format : {FileFormat::kJson, FileFormat::kJsonLines})
      EXPECT_THAT(records_in(text, {format}), HasSubstr("\"key_separator\"")) << text;
  }
  EXPECT_EQ(records_in("{\"a\":1} {\"a\":2}\n{}{\"b\":1},\t\n", {FileFormat::kJson}),
            R"({"a":1} {"a":2} {} {"b":1} )");
}

TEST(KeyLines, AreNotTwoValuesThatDisagree) {
  EXPECT_EQ(records_in(R"({"id":1} {"id":2,"x":1})", {FileFormat::kJsonLines}),
            R"({"id":1} {"id":2,"x":1} )");
}

TEST(KeyLines, AreSplitBehindTheKey) {
  EXPECT_EQ(records_in("{\"id\":7}:{\"a\": 1}\nnull:2\nanna:null\n",
                       {.format = FileFormat::kJson, .key_separator = ":"}),
            R"({"id":7}={"a":1} 2 anna=tombstone )");
  const RecordFile::Options text{.format = FileFormat::kText, .key_separator = "|"};
  EXPECT_EQ(records_in("a|b | c\n", text), "a=b | c ");
  EXPECT_THAT(records_in("a|b\nc\n", text), HasSubstr("line 2: the line lacks the key separator"));
}

TEST(KeyLines, MayBeginWithWhatTheConsoleConsumerPrints) {
  const RecordFile::Options tabs{.format = FileFormat::kText, .key_separator = "\t"};
  RecordFile file("", bytes_in_pieces("CreateTime:7\tPartition:2\tOffset:9\tk\tv\nk\tv\n"), tabs);
  const client::OutgoingRecord first = file.next().value()->record;
  EXPECT_THAT(std::tuple(first.timestamp, first.partition, first.key, first.value),
              testing::FieldsAre(7, 2, "k", "v"));
  const client::OutgoingRecord second = file.next().value()->record;
  EXPECT_THAT(std::tuple(second.timestamp, second.partition), testing::FieldsAre(-1, -1));
  EXPECT_EQ(
      records_in("LogAppendTime:7\tv\nNO_TIMESTAMP\tNO_HEADERS\ta:1\tv\tw\nOffset:x\tv\n", tabs),
      "v a:1=v\tw Offset:x=v ");
  EXPECT_THAT(records_in("CreateTime:7\ttrace:1\tk\tv\n", tabs), HasSubstr("print.headers"));
  for (const char* dump :
       {"trace:1\tk\tv\nNO_HEADERS\tk\tv\n", "NO_HEADERS\tk\tv\ntrace:1\tk\tv\n"})
    EXPECT_THAT(records_in(dump, tabs), HasSubstr("print.headers")) << dump;
  EXPECT_EQ(records_in("Offset:3\tDelivery:NOT_PRESENT\tEpoch:0\tv\n", tabs), "v ");
  RecordFile::Options commas{FileFormat::kText};
  commas.key_separator = ",";
  EXPECT_EQ(records_in(R"(CreateTime:7,{"a":1,"b":2})", commas), R"({"a":1,"b":2} )");
  EXPECT_EQ(likely_key_separator("CreateTime:7\t12:00 soup"), '\t');
  EXPECT_THAT(records_in("CreateTime:7\t{}\n", {FileFormat::kJson}),
              testing::EndsWith(R"("key_separator": "\t" in odradek.json)"));
}

TEST(KeyLines, HaveTheNullOfKcatAsTextOnlyIfTheUserSaysSo) {
  RecordFile::Options tabs{.format = FileFormat::kText, .key_separator = "\t"};
  for (const char* text : {"a\tb\nanna\tNULL\n", "a\tb\nNULL\tv\n"})
    EXPECT_THAT(records_in(text, tabs), HasSubstr("line 2: NULL may be text")) << text;
  tabs.has_null_as_text = true;
  EXPECT_EQ(records_in("anna\tNULL\nNULL\tv\n", tabs), "anna=NULL NULL=v ");
}

TEST(KeyLines, DifferFromOtherText) {
  EXPECT_EQ(likely_key_separator("7|pizza"), '|');
  EXPECT_EQ(likely_key_separator(R"(anna,{"a":1})"), ',');
  for (const char* line : {"Note: this", "http://a", "12:00:00", "a|b|c", "hello, world", "word"})
    EXPECT_EQ(likely_key_separator(line), std::nullopt) << line;
}

std::string warning_about(std::string_view csv) {
  std::string warning;
  RecordFile::Options options{FileFormat::kCsv};
  options.csv.warn = [&warning](const std::string& said) { warning = said; };
  EXPECT_THAT(records_in(csv, options), testing::StartsWith("{")) << csv;
  return warning;
}

TEST(CsvHeader, IsRefusedIfACellLooksLikeThoseBelowIt) {
  for (const char* text :
       {"anna,21.5\nbert,22\n", "A-17,soup\nA-180,tea\n", "anna,1985\nbert,1990\n",
        "anna,a@b.c\nbert,d@e.f\n", "anna,DE\nbert,DE\n", "anna,True\nbert,False\n",
        "name,type\nid,int\nname,string\n", "shoe,38,39,40\nrunner,3,0,12\n",
        "country,2022,2023\nDE,2010,1987\n", "anna,31\n", "DE\nDE\nFR\n",
        "anna;31\n;\nbert;\ncarl;\ndora;27\n"})
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), HasSubstr("\"columns\"")) << text;
}

TEST(CsvHeader, IsNotARowOfData) {
  for (const char* text : {"2026-01-31 12:00:00,a\n", "a@b.c,anna\nd@e.f,bert\n"})
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), HasSubstr("seems to be data")) << text;
  for (const char* text :
       {"q1,q2\n3,4\n", "a,b\nx,n/a\ny,1\nz,2\n", "item,price\nwater,free\npizza,9\npasta,8\n",
        "key,value\nenv,prod\nport,8080\nretries,3\n", "@timestamp,T,2nd,sales_2025\n1,2,x,4\n"})
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), testing::StartsWith("{")) << text;
}

TEST(CsvHeader, MixesLettersAndDigitsOnlyAsANameDoes) {
  for (const char* text :
       {"anna,5 Jan 2027\nbert,17 Feb 2027\n", "anna,\"Jan 5, 2027\"\nbert,\"March 17, 2027\"\n",
        "anna,05-JAN-27\nbert,17-FEB-27\n", "5f3a9c1be2,anna\nc0ffee1234,bert\n",
        "x7Gh2kP,anna\nQ9zzT41,bert\n", "anna,LH400\nbert,BA17\n"})
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), HasSubstr("seems to be data")) << text;
  for (const char* text :
       {"col1,col2\nval1,val2\n", "name,Address 2\nanna,Suite 400\n", "item,Jan 2027\ntea,17\n",
        "item,Price @ close\ntea,17\n", "file,md5\na,5f3a9c1be2\n"})
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), testing::StartsWith("{")) << text;
}

TEST(CsvHeader, HasNumbersOrCodesOnlyIfTheUserSaysSo) {
  for (const char* text : {"land,2025,2026\nDE,1.5,17\n", "land,1/22/20\nDE,4\n", ",0,1\n0,5,6\n",
                           "file,sha256\na,5f3a9c1be2\n"}) {
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), HasSubstr("--has-header")) << text;
    EXPECT_THAT(records_in(text, {.format = FileFormat::kCsv, .csv = {.has_header = true}}),
                testing::StartsWith("{"))
        << text;
  }
}

TEST(CsvHeader, IsInDoubtIfItIsTheOnlyRow) {
  EXPECT_THAT(records_in("u1,login\n", {FileFormat::kCsv}), HasSubstr("only this row"));
  EXPECT_EQ(records_in("id,name\n", {FileFormat::kCsv}), "");
}

TEST(CsvHeader, IsNotATitle) {
  EXPECT_THAT(records_in("Orders,,January\nid,item,note\n1,soup,a\n2,tea,b\n", {FileFormat::kCsv}),
              HasSubstr("seems to be a title"));
}

TEST(CsvHeader, GetsAWarningIfItMayBeATitle) {
  for (const char* text : {"Orders,January,final\nid,item,note\n1,soup,a\n2,tea,b\n",
                           "Report,January\nid,item\n1,tea\n", "Report\nid\n1\n"})
    EXPECT_THAT(warning_about(text), HasSubstr("may be a title")) << text;
  EXPECT_EQ(warning_about("id,item,note\n1,soup,a\n2,tea,b\n3,tea,c\n"), "");
}

TEST(CsvHeader, IsRefusedIfItNamesThePartsOfRecords) {
  for (const char* text : {"Value,Offset,Key,Partition,Headers,Timestamp\nv,0,k,0,{},7\n",
                           "partitionID,offset,timestamp,key,value\n0,0,7,k,v\n"})
    EXPECT_THAT(records_in(text, {FileFormat::kCsv}), HasSubstr("Save the messages as JSON"))
        << text;
}

TEST(CsvHeader, IsWhatTheUserSays) {
  EXPECT_EQ(records_in("1,2\n3,4\n", {.format = FileFormat::kCsv, .csv = {.has_header = true}}),
            R"({"1":"3","2":"4"} )");
  const RecordFile::Options named{.format = FileFormat::kCsv, .csv = {.columns = {"a", "b"}}};
  EXPECT_EQ(records_in("1;2\n3;4\n", named), R"({"a":"1","b":"2"} {"a":"3","b":"4"} )");
  EXPECT_THAT(records_in("1,2,3\n", named), HasSubstr("no name for column 3"));
}

TEST(CsvIndex, IsLeftOutOnlyIfItCountsRows) {
  for (const char* text : {",a\n0,x\n1,y\n", ",a\n1,x\n2,y\n"})
    EXPECT_EQ(records_in(text, {FileFormat::kCsv}), R"({"a":"x"} {"a":"y"} )");
  EXPECT_EQ(records_in(",a\n0,x\n5,y\n", {FileFormat::kCsv}),
            R"({"index":"0","a":"x"} {"index":"5","a":"y"} )");
  EXPECT_EQ(records_in(",a\n00123,x\n", {FileFormat::kCsv}), R"({"index":"00123","a":"x"} )");
  EXPECT_EQ(records_in("\"\",\"a\"\n\"Fiat\",1\n", {FileFormat::kCsv}),
            R"({"index":"Fiat","a":"1"} )");
  std::string long_file = ",a\n";
  for (int row = 0; row < 6'000; ++row) long_file += std::to_string(row) + ",x\n";
  EXPECT_THAT(records_in(long_file + "9000,y\n", {FileFormat::kCsv}),
              HasSubstr("no name for column 1"));
}

TEST(Tsv, HasQuotesAndCommasInItsCells) {
  EXPECT_EQ(records_in("a,b\tc\nx,y\tz\n", {FileFormat::kTsv}), R"({"a,b":"x,y","c":"z"} )");
  EXPECT_EQ(
      records_in("a\tb\n1\t\"Hi\" he said\n2\t\"open\n3\t5\" wide\n4\t\"end\n", {FileFormat::kTsv}),
      R"({"a":"1","b":"\"Hi\" he said"} {"a":"2","b":"\"open"} {"a":"3","b":"5\" wide"} )"
      R"({"a":"4","b":"\"end"} )");
  EXPECT_EQ(records_in("a\tb\n1\t\"two\n\nlines\"\n", {FileFormat::kTsv}),
            R"({"a":"1","b":"two\n\nlines"} )");
}

TEST(Tsv, HasTabsAndLinesInAQuotedCell) {
  EXPECT_EQ(records_in("id\tnote\n1\t\"first line\nsecond\tline\"\n2\tok\n", {FileFormat::kTsv}),
            R"({"id":"1","note":"first line\nsecond\tline"} {"id":"2","note":"ok"} )");
}

TEST(JsonScan, VisitsItemsAfterThoseWithinThem) {
  std::string visited;
  wire::scan_json(R"({"a": [ 1 ,{"b":2}, [] ]})", 2, [&](size_t level, std::string_view item) {
    visited.append(std::to_string(level)).append("=").append(item).append(";");
  });
  EXPECT_EQ(visited, R"(1="a";2=1;2={"b":2};2=[];1=[ 1 ,{"b":2}, [] ];)");
}

TEST(JsonScan, FindsTheEndOfAStringAtEachPosition) {
  for (size_t size = 0; size < 40; ++size) {
    const std::string start = '"' + std::string(size, '\xE9');
    const std::string rest(20, ' ');
    EXPECT_EQ(wire::scan_json(start + '"' + rest).size, size + 2);
    EXPECT_EQ(wire::scan_json(start + R"(\"")" + rest).size, size + 4);
    EXPECT_EQ(wire::scan_json(start + '\x1F' + rest).size, size + 1);
  }
}

TEST(JsonScan, FindsTheItemsOfTheOutermostObject) {
  std::vector<std::string_view> items;
  wire::scan_json(R"({"a" : {"b":[1,{}]} ,"c":-2,"d":{}})", items);
  EXPECT_THAT(items,
              testing::ElementsAre(R"("a")", R"({"b":[1,{}]})", R"("c")", "-2", R"("d")", "{}"));
  std::string wide = R"({"value":"v")";
  for (int member = 0; member < 100; ++member) wide += R"(,"offset":1)";
  wide += R"(,"key":"k"})";
  for (const std::string& other : {std::string(R"([{"a":1}])"), wide}) {
    wire::scan_json(other, items);
    EXPECT_THAT(items, testing::IsEmpty()) << other;
  }
  EXPECT_EQ(records_in(wide, {FileFormat::kRecords}), "k=v ");
}

TEST(Dumps, AreNotValuesWithTheSameMembers) {
  EXPECT_FALSE(dump_tool_of(R"({"Partition":0,"Offset":5,"Timestamp":7})"));
  EXPECT_FALSE(dump_tool_of(R"({"Partition":0,"Offset":5,"Timestamp":7,"Value":21.5})"));
}

TEST(Dumps, ThatKcatHasDecodedAreRefused) {
  EXPECT_THAT(
      records_in(R"({"topic":"t","partition":0,"offset":0,"payload":{},"value_schema_id":2})",
                 {FileFormat::kRecords}),
      HasSubstr("kcat has saved this record decoded"));
}

TEST(Dumps, OfKcatWithBinaryRecordsNameTheWayOut) {
  EXPECT_THAT(records_in("{\"topic\":\"t\",\"partition\":0,\"offset\":0,\"payload\":\"\xFF\"}",
                         {FileFormat::kJson}),
              HasSubstr("odradek export"));
}

TEST(Dumps, OfSeveralTopicsAreNoticed) {
  DumpCheck check;
  check.add(R"({"topic":"a","partition":0,"offset":0,"payload":"v"})");
  check.add(R"({"topic":"a","partition":1,"offset":0,"payload":"v"})");
  EXPECT_THAT(check.differences(), testing::IsEmpty());
  check.add(R"({"topic":"b","partition":0,"offset":0,"payload":"v"})");
  EXPECT_THAT(check.differences(), testing::ElementsAre(HasSubstr("several topics")));
}

std::string console_dump(const std::string& key, const std::string& value, int offset = 0) {
  return R"({"partitionID":0,"timestamp":7,"offset":)" + std::to_string(offset) + R"(,"key":)" +
         key + R"(,"value":)" + value + "}";
}

TEST(Dumps, OfRedpandaConsoleKeepTheSizeOfEachPart) {
  const std::string in_json = R"({"payload":"abc","encoding":"json","size":5})";
  const std::string quoted = R"({"payload":"\"abc\"","encoding":"text","size":3})";
  const std::string with_blank = R"({"payload":{"id":1},"encoding":"json","size":9})";
  EXPECT_EQ(records_in(console_dump(in_json, quoted), {FileFormat::kRecords}), R"("abc"=abc )");
  EXPECT_THAT(records_in(console_dump(with_blank, quoted), {FileFormat::kRecords}),
              HasSubstr("the key had 9 bytes"));
  EXPECT_EQ(records_in(console_dump(quoted, with_blank), {FileFormat::kRecords}),
            R"(abc={"id":1} )");
  DumpCheck check;
  check.add(console_dump(quoted, quoted, 8));
  check.add(console_dump(quoted, quoted, 9));
  EXPECT_THAT(check.differences(), testing::IsEmpty());
  check.add(console_dump(quoted, with_blank, 7));
  EXPECT_THAT(check.differences(),
              testing::ElementsAre(HasSubstr("newer records"), HasSubstr("whitespace")));
}

TEST(Dumps, OfKafkaUiAreRecords) {
  EXPECT_EQ(records_in(R"({"Value": "{\"a\":1}", "Offset": 4, "Key": "k", "Partition": 0,
                           "Headers": {"h": "1"}, "Timestamp": "2026-01-31T12:00:00.250Z"}
                          {"Content": "old", "Offset": 5, "Partition": 0, "Timestamp": 7}
                          {"Offset": 6, "Key": "k", "Headers": {}, "Partition": 0, "Timestamp": 7})",
                       {FileFormat::kRecords}),
            R"(k={"a":1}+h:1 old k=tombstone )");
}

TEST(Dumps, OfRedpandaConsoleAreRecordsIfTheyHaveTheBytes) {
  const auto with_value = [](const std::string& value) {
    return records_in(R"([{"partitionID": 1, "offset": 4, "timestamp": 7, "compression": "lz4",
        "headers": [{"key": "h", "value": {"payload": "1", "encoding": "text"}}],
        "key": {"payload": {}, "encoding": "null"}, "value": )" +
                          value + "}]",
                      {FileFormat::kRecords});
  };
  EXPECT_EQ(with_value(R"({"payload": {"a": 1}, "encoding": "json"})"), R"({"a":1}+h:1 )");
  EXPECT_EQ(with_value(R"({"payload": 1, "rawPayload": "eA==", "encoding": "avro"})"), "x+h:1 ");
  EXPECT_THAT(with_value(R"({"payload": 1, "encoding": "avro"})"), HasSubstr("raw data"));
}

}  // namespace
}  // namespace dataset
