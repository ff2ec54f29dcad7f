import Primitives
import Testing

@testable import LDAPClient

struct NameTests {
  /// RFC 4515, section 4.
  @Test func filtersEscapeSpecialCharacters() {
    #expect(SearchFilter.escape("Parens R Us (for all your parenthetical needs)").contains("\\28for all"))
    #expect(SearchFilter.escape("a*b") == "a\\2ab")
    #expect(SearchFilter.escape("C:\\MyFile") == "C:\\5cMyFile")
    #expect(SearchFilter.escape([0, 0, 0, 4]) == "\\00\\00\\00\u{4}")
    #expect(SearchFilter.escape("Lučić") == "Lučić")
  }

  /// RFC 4514, section 4.
  @Test func namesAreParsed() {
    let name = EntryName("OU=Sales+CN=J.  Smith,DC=example,DC=net")
    #expect(name?.attributes.map(\.type) == ["OU", "CN", "DC", "DC"])
    #expect(name?.attributes.map(\.value) == ["Sales", "J.  Smith", "example", "net"])
    let quoted = EntryName("CN=James \\\"Jim\\\" Smith\\, III,DC=example")
    #expect(quoted?.attributes[0].value == "James \"Jim\" Smith, III")
    #expect(EntryName("CN=Before\\0dAfter,DC=example")?.attributes[0].value == "Before\rAfter")
    #expect(EntryName("CN=Lu\\C4\\8Di\\C4\\87")?.attributes[0].value == "Lučić")
    #expect(EntryName("cn = a b , dc=x")?.attributes.map(\.value) == ["a b", "x"])
  }

  @Test func textsThatAreNoNamesAreRefused() {
    for text in ["", "ops", "cn", "cn=a,", "cn=a,b", "=a", "cn=\\", "cn=\\2", "cn=\\ff", "c n=a", "cn=a\0"] {
      #expect(EntryName(text) == nil, "\(text)")
    }
  }

  @Test func escapedValuesRemainOneValue() {
    for value in [
      "a", " a ", "#a", "x, y+\"z<#=\\;>", "dee, jr", "ann,ou=people", "a\0b", "\u{1}\u{7F}", "jörg", "a\r\nb",
    ] {
      let name = EntryName("uid=" + EntryName.escape(value) + ",dc=example")
      #expect(name?.attributes.map(\.value) == [value, "example"], "\(value)")
    }
  }

  @Test func addressesOfServers() {
    #expect(LDAPServer("ldap://a.example")?.url == "ldap://a.example:389")
    #expect(LDAPServer("LDAPS://a.example/")?.url == "ldaps://a.example:636")
    #expect(LDAPServer("ldaps://[::1]:1636")?.url == "ldaps://[::1]:1636")
    #expect(LDAPServer("ldaps://[::1]")?.host == "::1")
    for text in [
      "", "ldap://", "a.example", "http://a", "ldap://a:0", "ldap://a:65536", "ldap://a:+1", "ldap://a/dc=x",
      "ldap://a b", "ldap://u@a", "ldap://[::1]x", "ldap://%2ftmp",
    ] { #expect(LDAPServer(text) == nil, "\(text)") }
  }
}
