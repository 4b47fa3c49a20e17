<%-- Renders n orders as a sorted table, with XSLT. --%>
<%@ page session="false" contentType="text/html" import="java.io.*,javax.xml.transform.*,javax.xml.transform.stream.*" %><%!
Templates sheet;
public void jspInit() {
  try {
    sheet = TransformerFactory.newInstance().newTemplates(new StreamSource(new StringReader(
      "<x:stylesheet version='1.0' xmlns:x='http://www.w3.org/1999/XSL/Transform'><x:template match='/'><table>"
      + "<x:for-each select='orders/order'><x:sort select='@name'/><tr><td><x:value-of select='@name'/></td>"
      + "<td><x:value-of select='format-number(@price, \"#,##0.00\")'/></td></tr></x:for-each></table></x:template></x:stylesheet>")));
  } catch (Exception e) { throw new RuntimeException(e); }
}
%><%
StringBuilder xml = new StringBuilder("<orders>");
for (int i = Integer.parseInt(request.getParameter("n")); i > 0; i--)
  xml.append(String.format("<order name='item %x' price='%d.5'/>", i * 2654435761L % 100000, i * 37));
StringWriter html = new StringWriter();
sheet.newTransformer().transform(new StreamSource(new StringReader(xml + "</orders>")), new StreamResult(html));
out.print(html);
%>
