import JSONText
import Primitives
import Testing

@testable import MigrationCommands

@Suite struct PasswordTableTests {
  @Test func readsBitwardensColumns() throws {
    let export = try PasswordTable.read(
      """
      folder,favorite,type,name,notes,fields,reprompt,login_uri,login_username,login_password,login_totp
      Work/Web,1,login,Shop,a note,"PIN: 1: 2
      Text: two
      lines",0,"https://a/?x=1,2,https://b",mona,s3cret,JBSW
      ,,note,Note,text,,0,,,,
      """)
    #expect(
      export.items == [
        PasswordExport.Item(
          folders: ["Work", "Web"], name: "Shop",
          fields: [
            "notes": "a note", "PIN": "1: 2", "Text": "two\nlines", "url": "https://a/?x=1,2", "url-2": "https://b",
            "username": "mona", "password": "s3cret", "totp": "JBSW",
          ]), PasswordExport.Item(name: "Note", fields: ["notes": "text"]),
      ])
    let shared = try PasswordTable.read("collections,type,name,login_password\n\"Ops,Web\",login,x,p\n")
    #expect(
      shared.items == [
        PasswordExport.Item(folders: ["Ops"], name: "x", fields: ["password": "p"], omitted: ["its place in Web"])
      ])
  }

  @Test func readsOnePasswordsColumns() throws {
    let export = try PasswordTable.read(
      "Title,Url,Username,Password,OTPAuth,Favorite,Archived,Tags,Notes,PIN\nShop,https://a,mona,p,otpauth://x,false,false,t,n,1\n"
    )
    #expect(
      export.items == [
        PasswordExport.Item(
          name: "Shop",
          fields: [
            "url": "https://a", "username": "mona", "password": "p", "totp": "otpauth://x", "tags": "t", "notes": "n",
            "PIN": "1",
          ])
      ])
  }

  @Test(arguments: [
    "Title;Password\r\nShop;\"p,;1\"\r\n;\r\n", "Title\tPassword\nShop\tp,;1",
    "sep=;\n\"Title\";\"Password\"\nShop;\"p,;1\"",
    "name|password|notes\n  \nShop|p,;1",
  ])
  func readsWhatSpreadsheetsSave(text: String) throws {
    #expect(try PasswordTable.read(text).items == [PasswordExport.Item(name: "Shop", fields: ["password": "p,;1"])])
  }

  @Test func losesNoValue() throws {
    let export = try PasswordTable.read("title,name,password,fields\r\na,b,p,\"x: 1\r\ny: 2\"\r\n")
    #expect(
      export.items == [PasswordExport.Item(name: "a", fields: ["name": "b", "password": "p", "x": "1", "y": "2"])])
  }

  @Test(arguments: [
    ("name,password\na", "line 2 ends before"), ("name, password\na, b", "spaces"),
    ("name;password\na;1,23457E+11", "spreadsheet"), ("name,password\na,#NAME?", "spreadsheet"),
    ("name,password\na,b\nname,password", "line 3 names the columns again"),
    ("", "empty"), ("a,b\n1,2", "line 1 must name"), ("name,password\na,b,c", "line 2 has more values"),
  ])
  func refusesOtherTables(text: String, reason: String) {
    #expect { try PasswordTable.read(text) } throws: { "\($0)".contains(reason) }
  }
}
