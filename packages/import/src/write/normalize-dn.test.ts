import { expect, it } from "vitest";
import { normalizeDn } from "./normalize-dn.js";

it.each([
  ["uid=ann,ou=People,dc=test", "UID=Ann, OU = people , DC=Test "],
  ["cn=Ann Lee,dc=test", "cn= Ann   Lee\\ ,dc=test"],
  ["cn=Lee\\, Ann,dc=test", "cn=Lee\\2C Ann,dc=test"],
  ["cn=Lee\\, Ann,dc=test", 'cn="Lee, Ann";dc=test'],
  ["cn=Jürg,dc=test", "cn=J\\C3\\9CRG,dc=test"],
  ["cn=Jürg,dc=test", "cn=Ju\u0308rg,dc=test"],
  ["cn=Ann+uid=a1,dc=test", "uid=a1 + cn=Ann,dc=test"],
  ["cn=Ann,dc=test", "commonName=Ann,0.9.2342.19200300.100.1.25=test"],
])("%s and %s are the same name", (one, other) => {
  expect(normalizeDn(other)).toBe(normalizeDn(one));
  expect(normalizeDn(normalizeDn(other))).toBe(normalizeDn(one));
});

it.each([
  ["cn=Ann Lee", "cn=AnnLee"],
  ["cn=Lee\\, Ann", "cn=Lee\\,Ann"],
  ["cn=a\\,dc=test", "cn=a,dc=test"],
  ["cn=a\\2Bsn=b", "cn=a+sn=b"],
  ["cn=a+sn=b", "cn=a,sn=b"],
  ["cn=a,ou=b", "ou=b,cn=a"],
  ["cn=Jürg", "cn=Jurg"],
  ["cn=\\FE", "cn=\\FF"],
  ["automountKey=Data,dc=test", "automountKey=data,dc=test"],
])("%s and %s are different names", (one, other) => {
  expect(normalizeDn(other)).not.toBe(normalizeDn(one));
});

it.each(["", "DN 50", "CN=Lee, Ann", "CN=Ann,", "CN=Ann\\", 50])("%j is not a name, and stays unchanged", (value) => {
  expect(normalizeDn(value)).toBe(value);
});
